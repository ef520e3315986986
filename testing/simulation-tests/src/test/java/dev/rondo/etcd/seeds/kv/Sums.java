package dev.rondo.etcd.seeds.kv;

import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.coordination.Counter;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import dev.rondo.etcd.simulation.member.Epoch;

/** Additions to one counter. Each adds another number, so the difference names the call. */
public final class Sums implements SeededWorkload {
  private static final String KEY = DATA + "counter";

  private final RunContext run;
  private final WriteLedger ledger;

  public Sums(RunContext run) {
    this.run = run;
    this.ledger = new WriteLedger(run);
    run.history.onCommit(this::committed);
  }

  private void committed(Epoch.Entry entry) {
    if (entry.changes().stream().anyMatch(change -> change.key().equals(KEY))) {
      Epoch store = run.history.current();
      ledger.applied(
          "+" + (sum(store, entry.revision()) - sum(store, entry.revision() - 1)), entry);
    }
  }

  private static long sum(Epoch epoch, long revision) {
    return epoch.get(KEY, revision).map(kv -> kv.value(Codec.int64())).orElse(0L);
  }

  @Override
  public void start(Application application) {
    Counter counter = application.etcd.coordination().counter(KEY);
    application.repeat(next -> add(application, counter, next));
    application.repeat(next -> add(application, counter, next));
  }

  private void add(Application application, Counter counter, Runnable next) {
    int change = ledger.nextNumber();
    WriteLedger.Write write = ledger.begin("+" + change);
    application.call(
        "add " + change,
        null, // additions wait for each other
        () -> counter.addAsync(change),
        ending -> {
          if (write.hasResult(ending)) {
            write.confirmed(ending, (epoch, revision) -> sum(epoch, revision) == ending.value());
          }
          next.run();
        });
  }
}
