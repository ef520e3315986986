package dev.rondo.etcd.seeds.batch;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.seeds.kv.Registers;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.simulation.member.Epoch;
import java.time.Duration;
import java.util.Map;

/**
 * What the calls of one burst have in common, so that they can share a batch.
 *
 * @param isIdempotent whether its writes may be applied twice. Then all are plain puts.
 * @param guards the mod revisions that keys must have for a write to be applied, in a fixed order
 */
record Burst(
    Application application, Duration timeout, boolean isIdempotent, Map<String, Revision> guards) {
  /** Returns a new client each time: equal settings must be enough to share a batch. */
  AsyncKvClient kv() {
    AsyncKvClient kv = application.kv(timeout).with(call -> call.idempotent(isIdempotent));
    for (var guard : guards.entrySet()) {
      kv = kv.guardedBy(Compare.modRevision(guard.getKey()).isEqualTo(guard.getValue()));
    }
    return kv;
  }

  boolean guardsHold(Epoch epoch, long revision) {
    return guards.entrySet().stream()
        .allMatch(
            guard ->
                Registers.modRevision(epoch.get(guard.getKey(), revision))
                    .equals(guard.getValue()));
  }
}
