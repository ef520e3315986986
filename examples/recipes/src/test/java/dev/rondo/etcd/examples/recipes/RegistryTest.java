package dev.rondo.etcd.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Tests the registry through resyncs of several pages. */
@Slow
class RegistryTest {
  private final Registry registry = new Registry();
  private final List<WatchEvent> events = new CopyOnWriteArrayList<>();
  private final List<Map<String, String>> seenByReaders = new CopyOnWriteArrayList<>();

  @Test
  void readersSeeTheWholeRegistryBeforeOrAfterAGap() {
    try (CompanionCluster cluster = CompanionCluster.builder().start();
        Etcd writer = Etcd.builder().endpoints(cluster.endpoints()).build();
        TcpProxy proxy =
            TcpProxy.to("127.0.0.1", URI.create(cluster.endpoints().get(0)).getPort());
        Etcd reader = Etcd.builder().endpoints(proxy.authority()).build()) {
      Map<String, String> before = replaceAll(writer.kv(), 0, 110, "old");
      Watch watch = reader.kv().watch(KeyRange.all(), WatchOptions::currentFirst, this::record);
      assertThat(registry.addresses()).isEqualTo(before);
      events.clear();
      seenByReaders.clear();

      proxy.refuse();
      proxy.cut();
      await().until(() -> watch.state() != WatchState.ACTIVE);
      Map<String, String> after = replaceAll(writer.kv(), 50, 160, "new");
      writer.kv().compact(writer.kv().getWithHeader("0").header().revision());
      proxy.accept();

      await().until(() -> seenByReaders.contains(after));
      assertThat(events).filteredOn(WatchEvent.Resynced.class::isInstance).hasSizeGreaterThan(1);
      assertThat(seenByReaders).containsOnly(before, after);
    }
  }

  @Test
  void aResyncThatStartsOverForgetsItsEarlierPages() {
    registry.onBatch(page("gone", /* isFirst= */ true, 5));

    registry.onBatch(page("a", /* isFirst= */ true, 1));
    registry.onBatch(page("b", /* isFirst= */ false, 0));

    assertThat(registry.addresses()).containsOnlyKeys("a", "b");
  }

  private void record(WatchBatch batch) {
    registry.onBatch(batch);
    events.addAll(batch.events());
    seenByReaders.add(registry.addresses());
  }

  private static Map<String, String> replaceAll(KvClient kv, int from, int to, String address) {
    Map<String, String> instances = new HashMap<>();
    for (int id = from; id < to; id++) {
      instances.put(Integer.toString(id), address);
    }
    kv.delete(KeyRange.all());
    kv.txn(Txn.of(instances.keySet().stream().map(id -> Op.put(id, address)).toArray(Op[]::new)));
    return instances;
  }

  private static WatchBatch page(String key, boolean isFirst, long remaining) {
    Revision revision = Revision.of(7);
    var kv = new KeyValue(Bytes.utf8(key), Bytes.EMPTY, revision, revision, 1, LeaseId.NONE);
    return new WatchBatch(
        List.of(new WatchEvent.Resynced(revision, List.of(kv), isFirst, remaining, false)));
  }
}
