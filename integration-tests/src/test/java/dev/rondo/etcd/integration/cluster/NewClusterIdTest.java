package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.MemberSync;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.ClusterChanged;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.Disconnected;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests a cluster that is restored from a backup and gets a new cluster id. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
@Timeout(120)
class NewClusterIdTest {

  @Parameter EtcdBackend backend;
  @TempDir Path folder;
  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
  private final RecordedEvents heard = new RecordedEvents();

  private ConnectionBuilder<Etcd> client(EtcdCluster cluster) {
    return Etcd.builder().endpoints(cluster.endpoints()).listener(events::add);
  }

  /** Writes keys, takes a snapshot, and writes again. */
  private Path backup(EtcdCluster cluster, Etcd client) {
    client.kv().put("key", "old");
    Path file = cluster.backUp(folder.resolve("backup.db"));
    client.kv().put("key", "new");
    client.kv().put("gone", "new");
    return file;
  }

  private void requireFollowed(Etcd client, KeyCache cache) {
    await().until(() -> AllConnected.of(client.connection()));
    await()
        .untilAsserted(
            () -> assertThat(events).filteredOn(ClusterChanged.class::isInstance).hasSize(1));
    // an earlier put would be part of the resync instead of a change
    await().until(() -> heard.events().stream().anyMatch(WatchEvent.Resynced.class::isInstance));
    var put = client.kv().put("later", "written");
    assertThat(cache.awaitRevision(put.header().revision()).map().values())
        .containsExactlyElementsOf(client.kv().get(KeyRange.all(), get -> {}).kvs())
        .hasSize(2);
    await().until(() -> heard.told().contains("later=written"));
    assertThat(heard.events()).filteredOn(WatchEvent.Resynced.class::isInstance).hasSize(1);
  }

  private KeyCache follow(Etcd client) {
    client.kv().watch(KeyRange.all(), options -> options.resyncWhenCompacted(), heard);
    return client.kv().cache(KeyRange.all());
  }

  private static Optional<EndpointFailure> mismatch(EndpointStatus status) {
    return status.lastFailure().filter(failure -> failure.code() == Code.CLUSTER_ID_MISMATCH);
  }

  @Test
  void acceptsANewClusterIdThatAllEndpointsReport() {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Etcd client = client(cluster).build()) {
      KeyCache cache = follow(client);

      cluster.restoreWithNewIds(backup(cluster, client));

      requireFollowed(client, cache);
    }
  }

  @Test
  void rejectsANewClusterIdWhileOneEndpointIsUnreachable() {
    try (EtcdCluster cluster = backend.cluster().members(3).proxied().start();
        Etcd client = client(cluster).build()) {
      KeyCache cache = follow(client);
      Path backup = backup(cluster, client);
      EtcdMember missing = cluster.member(2);
      missing.proxy().refuse();

      cluster.restoreWithNewIds(backup);

      EndpointStatus first = client.connection().endpoints().get(0);
      await().until(() -> mismatch(client.connection().endpoints().get(0)).isPresent());
      assertThat(mismatch(client.connection().endpoints().get(0)).orElseThrow().reason())
          .contains("switches once all endpoints report the new cluster ID; still missing:")
          .contains(missing.endpoint());
      await()
          .untilAsserted(
              () ->
                  assertThat(events)
                      .filteredOn(Disconnected.class::isInstance)
                      .map(event -> (Disconnected) event)
                      .anyMatch(
                          event ->
                              event.endpoint().equals(first.endpoint())
                                  && event.failure().code() == Code.CLUSTER_ID_MISMATCH));
      assertThat(events).noneMatch(ClusterChanged.class::isInstance);
      missing.proxy().heal();
      requireFollowed(client, cache);
    }
  }

  @Test
  @FullRun.Scenarios
  void aClientThatStartedWithoutAQuorumAcceptsTheRestoredCluster() {
    try (EtcdCluster cluster = backend.cluster().members(3).start()) {
      cluster.etcdctl("put", "key", "old");
      Path backup = cluster.backUp(folder.resolve("backup.db"));
      cluster.members().subList(1, 3).forEach(EtcdMember::kill);
      try (Etcd client = client(cluster).build()) {
        client.awaitReady(PATIENCE);

        cluster.restoreWithNewIds(backup);

        awaitValueOfBackup(client);
      }
    }
  }

  @Test
  @FullRun.Scenarios
  void allowNewClusterAcceptsANewIdFromAMajorityOfEndpoints() {
    try (EtcdCluster cluster = backend.cluster().members(3).proxied().start();
        Etcd client = client(cluster).allowNewCluster(true).build()) {
      Path backup = backup(cluster, client);
      cluster.member(2).proxy().refuse();

      cluster.restoreWithNewIds(backup);

      awaitValueOfBackup(client);
    }
  }

  @Test
  @FullRun.Scenarios
  void theEndpointOfAReplacedMemberDoesNotBlockANewClusterId() {
    MemberSync sync = MemberSync.builder().interval(Duration.ofSeconds(1)).build();
    try (EtcdCluster cluster =
            backend.cluster().members(3).flag("--strict-reconfig-check=false").start();
        Etcd careful = client(cluster).followMembers(sync).build();
        Etcd allowing = client(cluster).followMembers(sync).allowNewCluster(true).build()) {
      EtcdMember retired = cluster.followers().get(0);
      replace(cluster, retired);
      for (Etcd client : List.of(careful, allowing)) {
        await()
            .untilAsserted(() -> assertThat(urls(client)).hasSameElementsAs(cluster.endpoints()));
      }
      Path backup = backup(cluster, careful);

      cluster.members().forEach(EtcdMember::kill);
      for (Etcd client : List.of(careful, allowing)) {
        await("the fallback to the first endpoints")
            .until(() -> urls(client).contains(retired.endpoint()));
      }
      cluster.restore(backup); // the new peer URL changes the ID

      awaitValueOfBackup(allowing);
      awaitValueOfBackup(careful);
      await()
          .untilAsserted(
              () -> assertThat(events).filteredOn(ClusterChanged.class::isInstance).hasSize(2));
    }
  }

  private static void replace(EtcdCluster cluster, EtcdMember follower) {
    EtcdMember leader = cluster.leader();
    String peerUrl = cluster.newPeerUrl();
    leader.etcdctl("member", "remove", Long.toHexString(follower.id()));
    cluster.retire(follower);
    leader.etcdctl("member", "add", "successor", "--peer-urls=" + peerUrl);
    cluster.members().forEach(EtcdMember::awaitApplied);
    cluster.join("successor", peerUrl).awaitReady();
  }

  private static List<String> urls(Etcd client) {
    return client.connection().endpoints().stream()
        .map(status -> status.endpoint().toString())
        .toList();
  }

  private static void awaitValueOfBackup(Etcd client) {
    assertThat(client.kv().with(call -> call.timeout(PATIENCE)).get("key"))
        .map(kv -> kv.value().utf8())
        .contains("old");
  }

  @Test
  void acceptsANewIdFromASingleEndpointOnlyWithAllowNewCluster() {
    try (EtcdCluster cluster = backend.cluster().start();
        Etcd careful = Etcd.builder().endpoints(cluster.endpoints()).build();
        Etcd client = client(cluster).allowNewCluster(true).build()) {
      careful.kv().put("key", "first");
      KeyCache cache = follow(client);

      cluster.restoreWithNewIds(backup(cluster, client));

      requireFollowed(client, cache);
      await().until(() -> mismatch(careful.connection().endpoints().get(0)).isPresent());
      assertThat(mismatch(careful.connection().endpoints().get(0)).orElseThrow().reason())
          .contains("set allowNewCluster(true) if one member should be enough");
    }
  }
}
