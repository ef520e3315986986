package dev.rondo.etcd.seeds.kv;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.transact.Transaction;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import dev.rondo.etcd.simulation.member.Epoch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Transactions that delete the keys they find, and put those they miss. Each commit names the run
 * of the code that made it, so that its reads can be compared with the store just before.
 */
public final class Toggles implements SeededWorkload {
  private static final String KEYS = DATA + "toggle/";
  private static final String RECEIPT = "receipt";

  /**
   * Code that blocks runs the event loop, so runs that overlap share one stack. In a long outage
   * each call that times out would add another, without end.
   */
  private static final int MAX_NESTED_RUNS = 64;

  /** One run of the code of a call, with the mod revisions that it has read. */
  private record CodeRun(String call, Map<String, Revision> reads) {}

  private final RunContext run;
  private final WriteLedger ledger;
  private final List<CodeRun> runs = new ArrayList<>();
  private final List<String> keys;
  private int nestedRuns;

  public Toggles(RunContext run) {
    this.run = run;
    this.ledger = new WriteLedger(run);
    this.keys =
        IntStream.rangeClosed(0, run.loop.random().nextInt(4)).mapToObj(i -> KEYS + i).toList();
    run.history.onCommit(this::committed);
  }

  private void committed(Epoch.Entry entry) {
    for (Epoch.KeyChange change : entry.changes()) {
      if (change.key().equals(RECEIPT)) {
        CodeRun committing = runs.get(Integer.parseInt(change.kv().orElseThrow().value().utf8()));
        ledger.applied(committing.call(), entry);
        committing
            .reads()
            .forEach(
                (key, read) -> {
                  Revision stored =
                      Registers.modRevision(run.history.current().get(key, entry.revision() - 1));
                  run.check(
                      stored.equals(read),
                      "%s has read %s at %s, and committed when it was at %s",
                      committing.call(),
                      key,
                      read,
                      stored);
                });
      }
    }
  }

  @Override
  public void start(Application application) {
    application.repeat(next -> transact(application, next));
  }

  private void transact(Application application, Runnable next) {
    if (nestedRuns >= MAX_NESTED_RUNS) {
      next.run();
      return;
    }
    Duration timeout = application.drawTimeout();
    String call = "t" + ledger.nextNumber();
    WriteLedger.Write write = ledger.begin(call);
    application.call(
        "transact " + call,
        null, // its thread may be held up by others that block above it
        () ->
            application
                .etcd
                .kv()
                .async()
                .with(settings -> settings.timeout(timeout))
                .transactWithRevision(tx -> counted(() -> toggle(application, call, tx))),
        ending -> {
          if (write.hasResult(ending)) {
            String receipt = ending.value().value();
            write.confirmed(
                ending,
                (epoch, revision) ->
                    revision == ending.value().revision().value()
                        && epoch
                            .get(RECEIPT, revision)
                            .orElseThrow()
                            .value()
                            .utf8()
                            .equals(receipt));
          }
          next.run();
        });
  }

  private String counted(Supplier<String> code) {
    nestedRuns++;
    try {
      return code.get();
    } finally {
      nestedRuns--;
    }
  }

  private String toggle(Application application, String call, Transaction tx) {
    Map<String, Revision> reads = new TreeMap<>();
    String key = run.loop.oneOf(keys);
    if (run.loop.chance(0.3)) {
      keys.forEach(each -> reads.put(each, Revision.NONE));
      tx.get(KeyRange.prefix(KEYS)).forEach(kv -> reads.put(kv.key().utf8(), kv.modRevision()));
    } else {
      reads.put(key, Registers.modRevision(tx.get(key)));
    }
    if (run.loop.chance(0.2)) {
      application.process.work(run.loop.millis(1, 3_000));
    }
    if (Revision.NONE.equals(reads.get(key))) {
      tx.put(key, call);
    } else {
      tx.delete(key);
    }
    String receipt = Integer.toString(runs.size());
    runs.add(new CodeRun(call, reads));
    tx.put(RECEIPT, receipt);
    return receipt;
  }
}
