package dev.rondo.etcd.seeds.kv;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.simulation.member.Epoch;
import java.time.Duration;
import java.util.List;

/** One call of {@link Tenants}, in the namespace with this prefix. */
record TenantCall(Application application, String prefix, Duration timeout) {
  AsyncKvClient kv() {
    return application.kv(timeout).namespace(prefix);
  }

  /** Returns what a store had in a range of the namespace at a revision. */
  List<KeyValue> stored(Epoch epoch, KeyRange names, long revision) {
    return epoch.range(prefix, revision).stream()
        .filter(kv -> names.contains(kv.key().from(prefix.length())))
        .toList();
  }

  /** Returns the keys of a result as the store has them. */
  List<KeyValue> asStored(List<KeyValue> found) {
    return found.stream().map(kv -> Tenants.asStored(prefix, kv)).toList();
  }
}
