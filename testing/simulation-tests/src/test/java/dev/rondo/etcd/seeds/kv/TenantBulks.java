package dev.rondo.etcd.seeds.kv;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.kv.bulk.BulkException;
import dev.rondo.etcd.kv.bulk.BulkResult;
import dev.rondo.etcd.seeds.run.Ending;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.simulation.member.Epoch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Bulk calls. They are not atomic, so each key is checked by itself, also if the call has failed
 * for others. Their timeout applies to each transaction.
 */
final class TenantBulks {
  private final RunContext run;
  private final WriteLedger ledger;

  TenantBulks(RunContext run) {
    this.run = run;
    this.ledger = new WriteLedger(run);
    run.history.onCommit(this::committed);
  }

  private void committed(Epoch.Entry entry) {
    for (Epoch.KeyChange change : entry.changes()) {
      if (change.key().startsWith(Tenants.KEYS)) {
        change.kv().ifPresent(kv -> ledger.applied(change.key() + "=" + kv.value().utf8(), entry));
      }
    }
  }

  void putAll(TenantCall call, List<String> names, Runnable next) {
    Map<String, String> values = new TreeMap<>();
    Map<String, WriteLedger.Write> writes = new TreeMap<>();
    for (String name : names) {
      String value = "v" + ledger.nextNumber();
      values.put(name, value);
      writes.put(name, ledger.begin(call.prefix() + name + "=" + value));
    }
    call.application()
        .call(
            "put " + values + " in " + call.prefix(),
            null,
            () -> call.kv().putAll(values),
            ending -> {
              call.application().checkCalm(ending, call.timeout());
              writes.forEach((name, write) -> checkPut(ending, name, write));
              next.run();
            });
  }

  private static void checkPut(Ending<BulkResult> ending, String name, WriteLedger.Write write) {
    if (isDone(ending, name)) {
      write.confirmed(
          ending,
          (epoch, revision) ->
              !ending.isSuccess() || revision <= ending.value().revision().value());
    } else if (ending.failure() instanceof BulkException bulk
        && !bulk.unknown().contains(Bytes.utf8(name))) {
      write.denied();
    }
  }

  void getAll(TenantCall call, List<String> names, Runnable next) {
    call.application()
        .call(
            "get " + names + " in " + call.prefix(),
            null,
            () -> call.kv().getAll(names),
            ending -> {
              call.application().checkCalm(ending, call.timeout());
              if (ending.isSuccess()) {
                names.forEach(
                    name ->
                        checkWas(
                            call, ending, name, Optional.ofNullable(ending.value().get(name))));
              }
              next.run();
            });
  }

  void deleteAll(TenantCall call, List<String> names, Runnable next) {
    call.application()
        .call(
            "delete " + names + " in " + call.prefix(),
            null,
            () -> call.kv().deleteAll(names),
            ending -> {
              call.application().checkCalm(ending, call.timeout());
              names.stream()
                  .filter(name -> isDone(ending, name))
                  .forEach(name -> checkWas(call, ending, name, Optional.empty()));
              next.run();
            });
  }

  private static boolean isDone(Ending<?> ending, String name) {
    return ending.isSuccess()
        || (ending.failure() instanceof BulkException bulk
            && bulk.done().contains(Bytes.utf8(name)));
  }

  /** Checks that a key was in this state at some moment of the call. */
  private void checkWas(TenantCall call, Ending<?> ending, String name, Optional<KeyValue> state) {
    String key = call.prefix() + name;
    Optional<KeyValue> stored = state.map(kv -> Tenants.asStored(call.prefix(), kv));
    boolean isTrue =
        run.history.since(ending.start()).stream()
            .anyMatch(
                epoch ->
                    LongStream.rangeClosed(epoch.revisionBefore(ending.start()), epoch.revision())
                        .anyMatch(revision -> epoch.get(key, revision).equals(stored)));
    run.check(isTrue, "%s was never %s during the call", key, state);
  }
}
