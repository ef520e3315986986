package dev.rondo.etcd.seeds.kv;

import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.Epoch;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Puts and transactions that write a new key with a time to live. Whatever its caller is told, a
 * key that was written stays for that time, and then expires.
 */
public final class ExpiringWrites implements SeededWorkload {
  private static final String KEYS = DATA + "ttl/";

  /** It has to be rounded up to whole seconds. */
  private static final Duration TTL = Duration.ofMillis(2_900);

  private final RunContext run;
  private final WriteLedger ledger;
  private final Map<String, SimulatedProcess> writers = new HashMap<>(); // by key

  public ExpiringWrites(RunContext run) {
    this.run = run;
    this.ledger = new WriteLedger(run);
    run.history.onCommit(this::committed);
  }

  private void committed(Epoch.Entry entry) {
    for (Epoch.KeyChange change : entry.changes()) {
      if (change.key().startsWith(KEYS)) {
        change
            .kv()
            .ifPresentOrElse(
                kv -> written(change.key(), entry), () -> expired(change.key(), entry));
      }
    }
  }

  /** Few of the other faults lose the response to a write that was applied. */
  private void written(String key, Epoch.Entry entry) {
    ledger.applied(key, entry);
    SimulatedProcess writer = writers.remove(key);
    if (writer != null && run.isWorking() && !run.hasOneFault() && run.loop.chance(0.1)) {
      run.cluster.members().forEach(member -> run.injector.cut(writer, member));
    }
  }

  /** The value of a key is the time at which its call began. */
  private void expired(String key, Epoch.Entry entry) {
    run.reach("expired ttl");
    KeyValue kv = run.history.current().get(key, entry.revision() - 1).orElseThrow();
    Duration age = Duration.ofNanos(entry.time() - kv.value(Codec.int64()));
    run.check(
        age.compareTo(TTL) >= 0 || run.faults.wasTaken(kv), "%s is gone after only %s", key, age);
  }

  @Override
  public void start(Application application) {
    application.repeat(next -> write(application, next));
  }

  private void write(Application application, Runnable next) {
    Duration timeout = application.drawTimeout();
    String key = KEYS + ledger.nextNumber();
    WriteLedger.Write write = ledger.begin(key);
    writers.put(key, application.process);
    application.call(
        "write " + key,
        timeout,
        () -> send(application.kv(timeout), key, write),
        ending -> {
          if (write.hasResult(ending)) {
            write.confirmed(
                ending,
                (epoch, revision) ->
                    !epoch.get(key, revision).orElseThrow().lease().equals(LeaseId.NONE));
          }
          next.run();
        });
  }

  /** A transaction that is retried may report that its put has not run. Its lease must stay. */
  private CompletableFuture<?> send(AsyncKvClient kv, String key, WriteLedger.Write write) {
    String now = Long.toString(run.loop.now());
    if (run.loop.chance(0.5)) {
      return kv.put(key, now, put -> put.ttl(TTL));
    }
    write.allowRepeats(); // if somebody deletes the key in between
    return kv.with(call -> call.idempotent(true))
        .txn(Txn.when(Compare.missing(key)).then(Op.put(key, now, put -> put.ttl(TTL))));
  }

  @Override
  public List<?> leftovers() {
    return run.history.current().range(KEYS);
  }
}
