package dev.rondo.etcd.seeds.batch;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.ResultLostException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.ConditionalPutResult;
import dev.rondo.etcd.kv.DeleteResult;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.seeds.kv.Registers;
import dev.rondo.etcd.seeds.kv.WriteLedger;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.Ending;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.simulation.member.Epoch;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** The calls of {@link Bursts}. Each must end as it could have ended if it had been sent alone. */
final class BurstCalls {
  private static final LeaseId MISSING = LeaseId.of(404);

  private final RunContext run;
  private final WriteLedger puts;
  private final DeleteLedger deletes;
  private final BurstCommits commits;

  BurstCalls(RunContext run) {
    this.run = run;
    this.puts = new WriteLedger(run);
    this.deletes = new DeleteLedger(run);
    this.commits = new BurstCommits(run, puts, deletes);
  }

  void get(Burst burst, String key, Runnable next) {
    Application application = burst.application();
    application.call(
        "get " + key,
        burst.timeout(),
        () -> burst.kv().getWithHeader(key),
        ending -> {
          application.checkRead(ending, burst.timeout());
          if (ending.isSuccess()) {
            Registers.checkRead(run, ending, key, ending.value().header(), ending.value().kv());
          }
          next.run();
        });
  }

  void put(Burst burst, String key, Runnable next) {
    String value = "v" + puts.nextNumber();
    WriteLedger.Write write = commits.begin(value, burst, key, Optional.empty());
    write(
        burst,
        "put " + key + "=" + value,
        () -> burst.kv().put(key, value),
        ending -> {
          if (write.hasResult(ending)) {
            long said = ending.value().header().revision().value();
            write.confirmed(ending, (epoch, revision) -> revision == said);
          }
          next.run();
        });
  }

  void putWithMissingLease(Burst burst, String key, Runnable next) {
    puts.begin("refused").denied();
    burst
        .application()
        .call(
            "put " + key + " with a missing lease",
            burst.timeout(),
            () -> burst.kv().put(key, "refused", put -> put.lease(MISSING)),
            ending -> {
              run.check(!ending.isSuccess(), "a put with a missing lease has succeeded");
              next.run();
            });
  }

  /** Makes etcd reject a batch of gets. The application's own checks would not expect the error. */
  void getAtFutureRevision(Burst burst, String key, Runnable next) {
    var unused =
        burst
            .kv()
            .get(key, get -> get.revision(Revision.of(Long.MAX_VALUE)))
            .whenComplete(
                (found, failure) -> {
                  run.check(failure != null, "a get at a future revision has succeeded");
                  next.run();
                });
  }

  void putIf(Burst burst, String key, Runnable next) {
    String value = "v" + puts.nextNumber();
    Revision expected = drawExpected(key);
    WriteLedger.Write write = commits.begin(value, burst, key, Optional.of(expected));
    write(
        burst,
        "put " + key + "=" + value + " if at " + expected,
        () ->
            expected.equals(Revision.NONE)
                ? burst.kv().putIfAbsent(key, value)
                : burst.kv().compareAndSet(key, expected, value),
        ending -> {
          checkLostRefusal(ending, burst, key, expected);
          if (write.hasResult(ending)) {
            ConditionalPutResult put = ending.value();
            if (put.succeeded()) {
              long said = put.header().revision().value();
              write.confirmed(ending, (epoch, revision) -> revision == said);
            } else {
              write.denied();
              Registers.checkRead(run, ending, key, put.header(), put.existing());
              checkChanged(ending, key, expected, put.header().revision());
            }
          }
          next.run();
        });
  }

  void delete(Burst burst, String key, Runnable next) {
    DeleteLedger.LedgerDelete deletion = deletes.begin(key);
    write(
        burst,
        "delete " + key,
        () -> burst.kv().delete(key),
        ending -> {
          if (ending.isSuccess()) {
            DeleteResult deleted = ending.value();
            Registers.checkRead(run, ending, key, deleted.header(), Optional.empty());
            deletion.answered(deleted.deleted(), deleted.header().revision(), burst::guardsHold);
          } else if (ending.isNotApplied()) {
            deletion.denied();
          }
          next.run();
        });
  }

  void deleteIf(Burst burst, String key, Runnable next) {
    Revision expected = drawExpected(key);
    DeleteLedger.LedgerDelete deletion = deletes.begin(key);
    Txn txn = Txn.when(Compare.modRevision(key).isEqualTo(expected)).then(Op.delete(key));
    write(
        burst,
        "delete " + key + " if at " + expected,
        () -> burst.kv().txn(txn),
        ending -> {
          checkLostRefusal(ending, burst, key, expected);
          if (ending.isSuccess() && ending.value().succeeded()) {
            long count = ending.value().delete(0).deleted();
            run.check(
                (count == 0) == expected.equals(Revision.NONE),
                "a delete of %s at %s has counted %s keys",
                key,
                expected,
                count);
            Registers.checkRead(run, ending, key, ending.value().header(), Optional.empty());
            deletion.answered(
                count,
                ending.value().header().revision(),
                (epoch, before) ->
                    burst.guardsHold(epoch, before)
                        && Registers.modRevision(epoch.get(key, before)).equals(expected));
          } else if (ending.isSuccess()) {
            deletion.denied();
            checkChanged(ending, key, expected, ending.value().header().revision());
          } else if (ending.isNotApplied()) {
            deletion.denied();
          }
          next.run();
        });
  }

  /** Mostly returns the present mod revision, so that all conditions of a batch often hold. */
  private Revision drawExpected(String key) {
    Epoch store = run.history.current();
    return run.loop.chance(0.05) ? Revision.of(1) : Registers.modRevision(store.get(key));
  }

  private void checkLostRefusal(Ending<?> ending, Burst burst, String key, Revision expected) {
    if (ending.failure() instanceof ResultLostException lost
        && !lost.succeeded()
        && burst.guards().isEmpty()) {
      checkChanged(ending, key, expected, lost.revision());
    }
  }

  private void checkChanged(Ending<?> ending, String key, Revision expected, Revision at) {
    boolean isTrue =
        run.history.since(ending.start()).stream()
            .anyMatch(
                epoch ->
                    at.value() >= epoch.revisionBefore(ending.start())
                        && !Registers.modRevision(epoch.get(key, at.value())).equals(expected));
    run.check(isTrue, "%s was at %s, but its condition has failed: %s", key, expected, ending);
  }

  /** Makes a write, and checks that it does not get the failure of another call. */
  private <T> void write(
      Burst burst, String what, Supplier<CompletableFuture<T>> call, Consumer<Ending<T>> then) {
    Application application = burst.application();
    application.call(
        burst.guards().isEmpty() ? what : what + " guarded by " + burst.guards(),
        burst.timeout(),
        call,
        ending -> {
          Code code = ending.failure() instanceof EtcdException known ? known.code() : null;
          run.check(code != Code.LEASE_NOT_FOUND, "%s has no lease: %s", what, ending.failure());
          if (code == Code.GUARD_FAILED) {
            run.check(mayHaveFailed(burst, ending), "the guards of %s have always held", what);
          } else {
            application.checkCalm(ending, burst.timeout());
          }
          if (application.isExactlyOnce() || burst.isIdempotent()) {
            application.checkPersisted(ending, burst.timeout());
          }
          then.accept(ending);
        });
  }

  private boolean mayHaveFailed(Burst burst, Ending<?> ending) {
    return run.history.since(ending.start()).stream()
        .anyMatch(
            epoch ->
                LongStream.rangeClosed(epoch.revisionBefore(ending.start()), epoch.revision())
                    .anyMatch(revision -> !burst.guardsHold(epoch, revision)));
  }
}
