package dev.rondo.etcd.seeds.kv;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.ConditionalPutResult;
import dev.rondo.etcd.kv.DeleteResult;
import dev.rondo.etcd.kv.PutResult;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.Ending;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import dev.rondo.etcd.simulation.member.Epoch;
import java.time.Duration;
import java.util.Optional;

/**
 * Gets, puts, conditional puts and deletes of a few keys. They are linearizable: each result is
 * that of the store at the revision in its header, and the store was there during the call.
 */
public final class Registers implements SeededWorkload {
  private static final String KEYS = DATA + "register/";

  private final RunContext run;
  private final WriteLedger ledger;
  private final int keys;

  public Registers(RunContext run) {
    this.run = run;
    this.ledger = new WriteLedger(run);
    this.keys = 1 + run.loop.random().nextInt(4);
    run.history.onCommit(this::committed);
  }

  private void committed(Epoch.Entry entry) {
    for (Epoch.KeyChange change : entry.changes()) {
      if (change.key().startsWith(KEYS)) {
        change.kv().ifPresent(kv -> ledger.applied(kv.value().utf8(), entry));
      }
    }
  }

  @Override
  public void start(Application application) {
    for (int actors = 1 + run.loop.random().nextInt(3); actors > 0; actors--) {
      application.repeat(next -> step(application, KEYS + run.loop.random().nextInt(keys), next));
    }
  }

  private void step(Application application, String key, Runnable next) {
    switch (run.loop.random().nextInt(7)) {
      case 0, 1 -> get(application, key, next);
      case 2, 3 -> compareAndSet(application, key, next);
      case 4 -> delete(application, key, next);
      default -> put(application, key, next);
    }
  }

  private void get(Application application, String key, Runnable next) {
    Duration timeout = application.drawTimeout();
    application.call(
        "get " + key,
        timeout,
        () -> application.kv(timeout).getWithHeader(key),
        ending -> {
          application.checkRead(ending, timeout);
          if (ending.isSuccess()) {
            checkRead(run, ending, key, ending.value().header(), ending.value().kv());
          }
          next.run();
        });
  }

  /** Checks that the store was at this revision during the call, and had what was found. */
  public static void checkRead(
      RunContext run,
      Ending<?> ending,
      String key,
      ResponseHeader header,
      Optional<KeyValue> found) {
    long revision = header.revision().value();
    boolean isTrue =
        run.history.since(ending.start()).stream()
            .anyMatch(
                epoch ->
                    revision >= epoch.revisionBefore(ending.start())
                        && revision <= epoch.revision()
                        && epoch.get(key, revision).equals(found));
    run.check(isTrue, "%s was never %s during the call", key, ending.result());
  }

  private void put(Application application, String key, Runnable next) {
    Duration timeout = application.drawTimeout();
    String value = "v" + ledger.nextNumber();
    WriteLedger.Write write = ledger.begin(value);
    application.call(
        "put " + key + "=" + value,
        timeout,
        () -> application.kv(timeout).put(key, value, put -> put.prevKv()),
        ending -> {
          application.checkWrite(ending, timeout);
          if (write.hasResult(ending)) {
            PutResult put = ending.value();
            write.confirmed(
                ending,
                (epoch, revision) ->
                    revision == put.header().revision().value()
                        && epoch.get(key, revision - 1).equals(put.previous()));
          }
          next.run();
        });
  }

  private void compareAndSet(Application application, String key, Runnable next) {
    Duration timeout = application.drawTimeout();
    String value = "v" + ledger.nextNumber();
    WriteLedger.Write write = ledger.begin(value);
    Epoch store = run.history.current();
    Revision expected =
        modRevision(store.get(key, store.revision() - run.loop.random().nextInt(2)));
    application.call(
        "put " + key + "=" + value + " if at " + expected,
        timeout,
        () -> application.kv(timeout).compareAndSet(key, expected, value),
        ending -> {
          application.checkWrite(ending, timeout);
          if (write.hasResult(ending)) {
            ConditionalPutResult put = ending.value();
            if (put.succeeded()) {
              write.confirmed(
                  ending,
                  (epoch, revision) ->
                      revision == put.header().revision().value()
                          && modRevision(epoch.get(key, revision - 1)).equals(expected));
            } else {
              write.denied();
              checkRead(run, ending, key, put.header(), put.existing());
              run.check(
                  !modRevision(put.existing()).equals(expected), "the condition of %s held", value);
            }
          }
          next.run();
        });
  }

  public static Revision modRevision(Optional<KeyValue> kv) {
    return kv.map(KeyValue::modRevision).orElse(Revision.NONE);
  }

  private void delete(Application application, String key, Runnable next) {
    Duration timeout = application.drawTimeout();
    application.call(
        "delete " + key,
        timeout,
        () -> application.kv(timeout).delete(key, delete -> delete.prevKv()),
        ending -> {
          application.checkWrite(ending, timeout);
          if (ending.isSuccess()) {
            DeleteResult deleted = ending.value();
            checkRead(run, ending, key, deleted.header(), Optional.empty());
            long revision = deleted.header().revision().value();
            boolean isTrue =
                deleted.deleted() == 0
                    || run.history.since(ending.start()).stream()
                        .anyMatch(
                            epoch ->
                                epoch.get(key, revision - 1).stream()
                                    .toList()
                                    .equals(deleted.previous()));
            run.check(isTrue, "%s was not what %s says", key, deleted);
          }
          next.run();
        });
  }
}
