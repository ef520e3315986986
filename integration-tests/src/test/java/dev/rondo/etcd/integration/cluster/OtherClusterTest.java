package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.MemberSync;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.Connected;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.Disconnected;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.kv.KvCall;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import io.grpc.Attributes;
import io.grpc.netty.NettyChannelBuilder.LocalSocketPicker;
import java.net.SocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an endpoint list that contains a member of another cluster. */
@ParameterizedClass(name = "{0}")
@MethodSource("clusters")
@Timeout(60)
class OtherClusterTest {
  private static final int CALLS = 10;

  @RegisterExtension final CapturedLog log = new CapturedLog();
  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
  private final EtcdCluster other;
  private final EtcdMember member;
  private final EtcdMember odd;

  OtherClusterTest(TwoClusters two) {
    this.other = two.other();
    this.member = two.cluster().member(0);
    this.odd = other.member(0);
  }

  record TwoClusters(EtcdBackend backend, EtcdCluster cluster, EtcdCluster other)
      implements AutoCloseable {
    static TwoClusters start(EtcdBackend backend) {
      return new TwoClusters(
          backend, backend.cluster().start(), backend.cluster().members(2).start());
    }

    @Override
    public void close() {
      cluster.close();
      other.close();
    }

    @Override
    public String toString() {
      return backend.toString();
    }
  }

  static Stream<TwoClusters> clusters() {
    return EtcdBackend.all().stream().map(TwoClusters::start);
  }

  private Etcd connect(EtcdMember... members) {
    List<String> urls = Stream.of(members).map(EtcdMember::endpoint).toList();
    return Etcd.builder().endpoints(urls).listener(events::add).build();
  }

  /** Returns the ids of the clusters that served the calls. */
  private static Set<Long> served(Etcd client) {
    return Stream.of(KvCall.values())
        .flatMap(
            call -> Stream.generate(() -> call.of(client.kv(), "key").clusterId()).limit(CALLS))
        .collect(Collectors.toSet());
  }

  private static long clusterId(EtcdMember member) {
    return member.status().getHeader().getClusterId();
  }

  private static EndpointStatus second(Etcd client) {
    return client.connection().endpoints().get(1);
  }

  @Test
  void aMemberOfAnotherClusterIsNeverUsedAndReportedOnce() {
    try (Etcd client = connect(member)) {
      client.awaitReady(PATIENCE);

      client.connection().replaceEndpoints(List.of(member.endpoint(), odd.endpoint()));

      await().until(() -> second(client).lastFailure().isPresent());
      EndpointFailure failure = second(client).lastFailure().orElseThrow();
      assertThat(failure.code()).isEqualTo(Code.CLUSTER_ID_MISMATCH);
      assertThat(failure.reason())
          .contains(
              "a member of cluster "
                  + Long.toHexString(clusterId(odd))
                  + " answers there, but the other endpoints lead to a different cluster");
      assertThat(served(client)).containsExactly(clusterId(member));
      Endpoint endpoint = Endpoint.parse(odd.endpoint());
      assertThatThrownBy(() -> client.maintenance().status(endpoint))
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(failure.code()))
          .hasMessageContaining(failure.reason());
      await() // the client keeps retrying this endpoint
          .during(Duration.ofSeconds(2))
          .untilAsserted(
              () ->
                  assertThat(events)
                      .doesNotContain(new Connected(endpoint))
                      .filteredOn(Disconnected.class::isInstance)
                      .map(event -> ((Disconnected) event).failure())
                      .extracting(EndpointFailure::code, EndpointFailure::reason)
                      .containsExactly(tuple(failure.code(), failure.reason())));
      assertThat(log.text()).containsOnlyOnce(endpoint + " is not used: " + failure.reason());
    }
  }

  @ParameterizedTest(name = "allowNewCluster({0})")
  @ValueSource(booleans = {false, true})
  void aForeignEndpointStaysRejectedWhileTheOtherTwoAreDown(boolean allowsNewCluster) {
    try (TcpProxy first = proxyTo(other.member(0));
        TcpProxy foreign = proxyTo(member);
        TcpProxy third = proxyTo(other.member(1));
        Etcd client =
            Etcd.builder()
                .endpoints(first.authority(), foreign.authority(), third.authority())
                .allowNewCluster(allowsNewCluster)
                .build()) {
      assertThat(served(client)).containsExactly(clusterId(odd));

      first.refuse();
      third.refuse();
      var read = client.kv().async().with(call -> call.timeout(PATIENCE)).getWithHeader("key");
      long before = foreign.accepted();
      await("more tries of the foreign endpoint")
          .until(() -> read.isDone() || foreign.accepted() >= before + 4);

      assertThat(read).isNotDone();
      first.heal();
      assertThat(read.join().header().clusterId()).isEqualTo(clusterId(odd));
    }
  }

  @ParameterizedTest(name = "allowNewCluster({0})")
  @ValueSource(booleans = {false, true})
  void advertisedUrlsOfAnotherClusterAreNotUsedWhileTheConfiguredEndpointIsDown(
      boolean allowsNewCluster) {
    try (TcpProxy tunnel = proxyTo(other.member(0));
        TcpProxy foreign = proxyTo(member);
        TcpProxy alsoForeign = proxyTo(member);
        Etcd client =
            Etcd.builder()
                .endpoints(tunnel.authority())
                .followMembers(
                    MemberSync.builder()
                        .mapping(
                            url ->
                                Optional.of(url.equals(odd.endpoint()) ? foreign : alsoForeign)
                                    .map(proxy -> "http://" + proxy.authority()))
                        .build())
                .allowNewCluster(allowsNewCluster)
                .listener(events::add)
                .build()) {
      await("the rejection of both advertised URLs")
          .until(() -> events.stream().filter(Disconnected.class::isInstance).count() == 2);

      tunnel.refuse();
      await().until(() -> client.connection().outageReason().isPresent() || hasSwitched());
      var write = client.kv().async().with(call -> call.timeout(PATIENCE)).put("key", "value");
      long before = foreign.accepted();
      await("more attempts at the foreign endpoints")
          .until(() -> write.isDone() || foreign.accepted() >= before + 4);
      tunnel.heal();

      assertThat(write.join().header().clusterId()).isEqualTo(clusterId(odd));
      assertThat(hasSwitched()).isFalse();
    }
  }

  private boolean hasSwitched() {
    return events.stream().anyMatch(ConnectionEvent.ClusterChanged.class::isInstance);
  }

  private static TcpProxy proxyTo(EtcdMember member) {
    URI url = URI.create(member.endpoint());
    return TcpProxy.to(url.getHost(), url.getPort());
  }

  @Test
  void alwaysChoosesTheClusterWithTheMostEndpointsAtStartup() {
    for (int start = 0; start < 25; start++) {
      try (Etcd client = connect(member, odd, other.member(1))) {
        assertThat(client.kv().put("key", "value").header().clusterId()).isEqualTo(clusterId(odd));
      }
    }

    assertThat(log.text().lines().filter(line -> line.contains("is not used")))
        .isNotEmpty()
        .allSatisfy(
            line ->
                assertThat(line)
                    .contains("WARN", member.endpoint(), Long.toHexString(clusterId(member))));
  }

  @Test
  void usesNeitherOfTwoTiedClustersUntilTheEndpointsAreCorrected() {
    try (Etcd client = connect(member, odd)) {
      var hasty = client.kv().with(call -> call.waitForReady(false));
      assertThatThrownBy(() -> hasty.put("key", "value"))
          .hasMessageContaining("remove the endpoints of the wrong cluster");

      client.connection().replaceEndpoints(List.of(odd.endpoint()));

      assertThat(served(client)).containsExactly(clusterId(odd));
    }
  }

  @Test
  void replacingAllEndpointsMaySwitchToAnotherCluster() {
    try (Etcd client = connect(member)) {
      client.awaitReady(PATIENCE);
      assertThat(served(client)).containsExactly(clusterId(member));

      client.connection().replaceEndpoints(other.endpoints());

      assertThat(served(client)).containsExactly(clusterId(odd));
      await().until(() -> AllConnected.of(client.connection()));
      assertThat(log.text().lines().filter(line -> line.contains("the client has switched")))
          .singleElement()
          .asString()
          .contains("WARN", Long.toHexString(clusterId(member)), Long.toHexString(clusterId(odd)));
    }
  }

  @Test
  void keepsTheClusterIdWhenTheGrpcChannelIsReplaced() {
    AtomicBoolean isBreaking = new AtomicBoolean();
    LocalSocketPicker breaking =
        new LocalSocketPicker() {
          @Override
          public @Nullable SocketAddress createSocketAddress(
              SocketAddress remote, Attributes ignored) {
            if (isBreaking.getAndSet(false)) {
              throw new IllegalStateException(
                  "thrown by the test, so that gRPC gives up its channel");
            }
            return null;
          }
        };
    GrpcTuning tuning =
        GrpcTuning.builder().channel(channel -> channel.localSocketPicker(breaking)).build();
    try (Etcd client =
        Etcd.builder().endpoints(member.endpoint()).grpc(tuning).listener(events::add).build()) {
      client.awaitReady(PATIENCE);

      member.pause(); // so that only the other cluster responds to the new channel
      try {
        isBreaking.set(true);
        client.connection().replaceEndpoints(List.of(member.endpoint(), odd.endpoint()));

        await()
            .untilAsserted(
                () ->
                    assertThat(client.connection().endpoints())
                        .extracting(status -> status.lastFailure().map(EndpointFailure::code))
                        .contains(Optional.of(Code.CLUSTER_ID_MISMATCH)));
      } finally {
        member.resume();
      }

      assertThat(served(client)).containsExactly(clusterId(member));
      await()
          .untilAsserted(() -> assertThat(events).contains(new ConnectionEvent.ChannelReplaced()));
    }
  }
}
