package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.testing.MissingPrerequisite.assumeVersion;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.coordination.Counter;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.kv.PutResult;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests a cluster that is restored from a backup and keeps its ids. The only sign of the restore is
 * that revisions are lower than before, or compacted.
 */
@ParameterizedClass(name = "{0}, {1}")
@MethodSource("clusters")
@Timeout(120)
class RestoreTest {
  private static final KeyRange RANGE = KeyRange.prefix("k");

  private final EtcdBackend backend;
  private final EtcdCluster cluster;
  private final Etcd client;
  private final RecordedEvents heard = new RecordedEvents();
  @TempDir Path folder;

  RestoreTest(EtcdBackend backend, int members) {
    this.backend = backend;
    cluster = backend.cluster().members(members).proxied().start();
    client = Etcd.builder().endpoints(cluster.endpoints()).build();
  }

  static Stream<Object[]> clusters() {
    return EtcdBackend.processes().stream()
        .flatMap(backend -> Stream.of(1, 3).map(members -> new Object[] {backend, members}));
  }

  @AfterEach
  void close() {
    client.close();
    cluster.close();
  }

  /** Creates a backup with the old value of {@code k1}, with {@code k2} and without {@code k3}. */
  private Path backup() {
    client.kv().put("k1", "old");
    client.kv().put("k2", "old");
    return cluster.backUp(folder.resolve("backup.db"));
  }

  private Revision changeAll() {
    client.kv().put("k1", "new");
    client.kv().delete("k2");
    return client.kv().put("k3", "new").header().revision();
  }

  private void write(int count) {
    for (int i = 0; i < count; i++) {
      client.kv().with(call -> call.timeout(PATIENCE).idempotent(true)).put("other", "" + i);
    }
  }

  private List<KeyValue> stored() {
    return client.kv().get(RANGE, get -> {}).kvs();
  }

  private void requireAsStored(KeyCache cache) {
    await()
        .untilAsserted(
            () -> assertThat(cache.snapshot().map().values()).containsExactlyElementsOf(stored()));
    PutResult put = client.kv().put("k4", "after");
    CacheSnapshot own = cache.awaitRevision(put.header().revision());
    assertThat(own.get("k4")).isPresent();
    assertThat(own.map().values()).containsExactlyElementsOf(stored());
  }

  @Test
  void aRunningCounterRepeatsNoId() {
    assertCounterRepeatsNoId();
  }

  @Test
  void aRunningCounterRepeatsNoIdAfterARevisionBump() {
    assumeVersion(backend.version().isAtLeast(3, 6), "3.6 or newer");
    assertCounterRepeatsNoId("--bump-revision=1000000", "--mark-compacted");
  }

  private void assertCounterRepeatsNoId(String... flags) {
    Counter counter = client.coordination().counter("ids");
    counter.next();
    Path backup = backup();
    counter.add(20);

    cluster.restore(backup, flags);
    write(1);
    for (int i = 0; i < 3; i++) { // a new process hides the old revision and version of the key
      client.coordination().counter("ids").next();
    }

    assertThatThrownBy(counter::next).hasMessageContaining("would repeat its IDs");
    client.kv().put("ids", "100");
    assertThat(counter.next()).isEqualTo(101);
  }

  @Test
  void aResyncingWatchReceivesTheRestoredKeysAndLaterChanges() {
    Path backup = backup();
    Watch watch = client.kv().watch(RANGE, options -> options.resyncWhenCompacted(), heard);
    Revision last = changeAll();
    heard.awaitChanges(3);

    cluster.restore(backup);

    await().until(() -> !resynced().isEmpty());
    assertThat(resynced()).singleElement().satisfies(all -> assertThat(all.kvs()).hasSize(2));
    assertThat(resynced().get(0).kvs()).containsExactlyElementsOf(stored());
    await().until(() -> watch.revision().compareTo(last) < 0);
    client.kv().put("k4", "after");
    heard.awaitChanges(4);
    assertThat(heard.told()).endsWith("k4=after");
  }

  private List<WatchEvent.Resynced> resynced() {
    return heard.events().stream()
        .filter(WatchEvent.Resynced.class::isInstance)
        .map(WatchEvent.Resynced.class::cast)
        .toList();
  }

  @Test
  void aWatchWithoutResyncEndsWithStoreReplaced() {
    Path backup = backup();
    client.kv().watch(RANGE, options -> {}, heard);
    changeAll();
    heard.awaitChanges(3);

    cluster.restore(backup);

    heard.awaitEnd();
    assertThat(heard.ends).singleElement().isInstanceOf(WatchEnd.StoreReplaced.class);
  }

  @Test
  void aCacheMatchesTheRestoredKeys() {
    Path backup = backup();
    KeyCache cache = client.kv().cache(RANGE);
    cache.awaitRevision(changeAll());

    cluster.restore(backup);

    requireAsStored(cache);
  }

  @Test
  void aProgramNeedsNoRestartAfterTheRestoreThatTheGuideRecommends() {
    assumeVersion(backend.version().isAtLeast(3, 6), "3.6 or newer");
    Path backup = backup();
    KeyCache cache = client.kv().cache(RANGE);
    client.kv().watch(RANGE, options -> options.resyncWhenCompacted(), heard);
    RecordedEvents plain = new RecordedEvents();
    client.kv().watch(RANGE, options -> {}, plain);
    client.leases().selfHealing(Duration.ofSeconds(10)).bind("bound", "again");
    cache.awaitRevision(changeAll());

    cluster.restore(backup, "--bump-revision=1000000000", "--mark-compacted");

    requireAsStored(cache);
    await().until(() -> !resynced().isEmpty());
    plain.awaitEnd();
    assertThat(plain.ends)
        .singleElement()
        .isInstanceOfAny(WatchEnd.Compacted.class, WatchEnd.StoreReplaced.class);
    await().until(() -> client.kv().get("bound").isPresent());
  }

  @Test
  void aDisconnectedCacheCatchesUpWithARestoreAndLaterWrites() {
    cluster.members().forEach(EtcdMember::restart); // so that the cluster has had several elections
    cluster.awaitHealthy(PATIENCE);
    Path backup = backup();
    KeyCache cache = client.kv().cache(RANGE);
    cache.awaitRevision(changeAll());
    cluster.members().forEach(member -> member.proxy().refuse());

    cluster.restore(backup);
    for (int i = 0; i < 10; i++) {
      cluster.etcdctl("put", "k1", "newest " + i);
    }
    cluster.members().forEach(member -> member.proxy().heal());

    requireAsStored(cache);
  }

  @Test
  void aCacheNoticesARestoreThatLeavesNeitherALowerRevisionNorALowerTerm() {
    cluster.etcdctl("put", "k1", "old");
    write(100);
    Path backup = cluster.backUp(folder.resolve("backup.db"));
    cluster.etcdctl("put", "k1", "undone");
    try (Etcd later = Etcd.builder().endpoints(cluster.endpoints()).build();
        KeyCache cache = later.kv().cache(RANGE)) {
      await().until(() -> AllConnected.of(later.connection()));
      cluster.members().forEach(member -> member.proxy().refuse());

      cluster.restore(backup);
      for (int i = 0; i < 3; i++) {
        cluster.etcdctl("put", "other", "raises the revision");
      }
      cluster.members().forEach(member -> member.proxy().heal());

      await().until(() -> cache.get("k1").orElseThrow().value().utf8().equals("old"));
    }
  }

  @Test
  void aCacheConvergesAfterARestoreDuringWrites() {
    Path backup = backup();
    KeyCache cache = client.kv().cache(RANGE);
    client.kv().watch(RANGE, options -> options.resyncWhenCompacted(), heard);
    changeAll();
    Thread writer = new Thread(() -> write(500));
    writer.start();

    cluster.restore(backup);

    requireAsStored(cache);
    writer.interrupt();
  }
}
