package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.MemberSync;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests which URLs from the member list help to confirm a new cluster ID, for a client that is
 * configured with a single endpoint and follows the member list.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
@Timeout(120)
class AdvertisedUrlsTest {
  @Parameter EtcdBackend backend;
  private EtcdCluster cluster;

  @BeforeEach
  void start() {
    cluster = backend.cluster().members(3).proxied().start();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void acceptsARestoredClusterAtUrlsThatWerePreviouslyUnreachable(@TempDir Path directory) {
    cluster.etcdctl("put", "key", "restored");
    Path backup = cluster.backUp(directory.resolve("backup.db"));
    List<EtcdMember> unreachable = cluster.members().subList(0, 2);
    unreachable.forEach(member -> member.proxy().refuse());
    try (Etcd client = connect(cluster.member(2).endpoint())) {
      await().until(() -> failures(client).count() == 2);

      cluster.members().forEach(EtcdMember::kill);
      unreachable.forEach(member -> member.proxy().heal());
      cluster.restoreWithNewIds(backup);

      assertThat(client.kv().with(call -> call.timeout(PATIENCE)).get("key")).isPresent();
    }
  }

  @Test
  void acceptsARestoredClusterWhoseUrlsSwitchOverOneByOne() {
    try (EtcdCluster restored = backend.cluster().members(3).start();
        Etcd client = connect(cluster.member(2).endpoint())) {
      restored.etcdctl("put", "key", "restored");
      awaitAllAdvertisedUrls(client);
      redirect(cluster.member(0).proxy(), restored.member(0));
      redirect(cluster.member(1).proxy(), restored.member(1));
      await().until(() -> mismatches(client).count() == 2);
      reconnect(client, cluster.member(2).proxy());

      redirect(cluster.member(2).proxy(), restored.member(2));

      assertThat(client.kv().with(call -> call.timeout(PATIENCE)).get("key")).isPresent();
    }
  }

  @Test
  void stillRejectsAForeignClusterIdWhenAPreviouslyUnreachableUrlReportsIt() {
    try (EtcdCluster foreign = backend.cluster().members(3).start()) {
      redirect(cluster.member(0).proxy(), foreign.member(0));
      cluster.member(1).proxy().refuse();
      try (Etcd client = connect(cluster.member(2).endpoint())) {
        await().until(() -> mismatches(client).count() == 1);

        cluster.member(2).proxy().refuse();
        await().until(() -> client.connection().outageReason().isPresent());
        redirect(cluster.member(1).proxy(), foreign.member(1));
        redirect(cluster.member(2).proxy(), foreign.member(2));

        assertRefusesToSwitch(client);
      }
    }
  }

  @Test
  void rejectsAForeignClusterThatTakesOverTheAdvertisedUrlsAndThenTheEndpoint() {
    URI first = URI.create(cluster.member(0).directEndpoint());
    try (EtcdCluster foreign = backend.cluster().members(3).start();
        TcpProxy tunnel = TcpProxy.to(first.getHost(), first.getPort());
        Etcd client = connect(tunnel.authority())) {
      awaitAllAdvertisedUrls(client);
      for (int i = 0; i < 3; i++) {
        redirect(cluster.member(i).proxy(), foreign.member(i));
      }
      await().until(() -> mismatches(client).count() == 3);
      reconnect(client, tunnel);

      redirect(tunnel, foreign.member(0));

      assertRefusesToSwitch(client);
    }
  }

  private static Etcd connect(String endpoint) {
    return Etcd.builder().endpoints(endpoint).followMembers(MemberSync.builder().build()).build();
  }

  private static void awaitAllAdvertisedUrls(Etcd client) {
    await()
        .until(
            () ->
                client.connection().endpoints().size() == 3
                    && AllConnected.of(client.connection()));
  }

  /** Makes the client see now, and not at its next probe, that its cluster is still working. */
  private static void reconnect(Etcd client, TcpProxy proxy) {
    client.awaitReady(PATIENCE);
    proxy.cut();
    client.kv().with(call -> call.timeout(PATIENCE)).get("key");
  }

  private static void redirect(TcpProxy proxy, EtcdMember target) {
    URI url = URI.create(target.endpoint());
    proxy.refuse();
    proxy.retarget(url.getHost(), url.getPort());
    proxy.heal();
  }

  private static void assertRefusesToSwitch(Etcd client) {
    CompletableFuture<?> read = client.kv().async().with(call -> call.timeout(PATIENCE)).get("key");

    await()
        .until(
            () ->
                read.isDone()
                    || mismatches(client)
                        .anyMatch(each -> each.reason().contains("only one member")));

    assertThat(read).isNotDone();
  }

  private static Stream<EndpointFailure> mismatches(Etcd client) {
    return failures(client).filter(failure -> failure.code() == Code.CLUSTER_ID_MISMATCH);
  }

  private static Stream<EndpointFailure> failures(Etcd client) {
    return client.connection().endpoints().stream()
        .map(EndpointStatus::lastFailure)
        .flatMap(Optional::stream);
  }
}
