package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.balancer.ConnectionTest.GET;
import static dev.rondo.etcd.balancer.ConnectionTest.awaitAllInUse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how a connection follows the member list, including lists that real clusters rarely return.
 */
@Timeout(60)
@Slow
class FollowMembersTest {
  private static final long CLUSTER = 0xc1;
  private static final MemberSync EVERY_SECOND =
      MemberSync.builder().interval(Duration.ofSeconds(1)).build();

  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
  private final ScriptedServer seed = answering();
  private final ScriptedServer other = answering();

  @RegisterExtension final CapturedLog log = new CapturedLog();

  @AfterEach
  void close() {
    seed.close();
    other.close();
  }

  private static ScriptedServer answering() {
    ScriptedServer server = ScriptedServer.start();
    server.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
    return server;
  }

  private static Member.Builder member(String... urls) {
    return Member.newBuilder().setName("m").addAllClientURLs(List.of(urls));
  }

  private static void list(ScriptedServer server, long clusterId, Member.Builder... members) {
    MemberListResponse.Builder answer =
        MemberListResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setClusterId(clusterId));
    List.of(members).forEach(answer::addMembers);
    server.on(ClusterGrpc.getMemberListMethod(), (request, call) -> call.reply(answer.build()));
  }

  private ConnectionBuilder<Connection> builder(MemberSync sync) {
    return Connection.builder()
        .endpoints(seed.endpoint())
        .followMembers(sync)
        .listener(events::add);
  }

  private static void get(Connection connection) {
    Blocking.await(
        Calls.over(connection).call(GET, RangeRequest.getDefaultInstance(), response -> response));
  }

  private static List<String> endpoints(Connection connection) {
    return connection.endpoints().stream().map(status -> status.endpoint().toString()).toList();
  }

  private static void awaitEndpoints(Connection connection, String... urls) {
    await().untilAsserted(() -> assertThat(endpoints(connection)).containsExactly(urls));
  }

  private List<String> failures() {
    return events.stream()
        .filter(ConnectionEvent.DiscoveryFailed.class::isInstance)
        .map(event -> ((ConnectionEvent.DiscoveryFailed) event).reason())
        .toList();
  }

  private static int asked(ScriptedServer server) {
    return server.received(ClusterGrpc.getMemberListMethod()).size();
  }

  @Test
  void advertisedUrlsReplaceTheSeedEndpoints() {
    list(seed, CLUSTER, member(other.endpoint()));
    list(other, CLUSTER, member(other.endpoint()));
    try (Connection connection = builder(EVERY_SECOND).build()) {
      awaitEndpoints(connection, other.endpoint());
      awaitAllInUse(connection);
      get(connection);

      assertThat(seed.received(KVGrpc.getRangeMethod())).isEmpty();
      assertThat(seed.received(ClusterGrpc.getMemberListMethod()))
          .allMatch(request -> request.getLinearizable());
      await().until(() -> asked(other) > 1);
    }
  }

  @Test
  void skipsLearnersUnstartedMembersAndUrlsWithAnotherScheme() {
    list(
        seed,
        CLUSTER,
        member("http://192.0.2.1:2379").setIsLearner(true),
        member("http://192.0.2.2:2379").setName(""),
        member("https://192.0.2.3:2379", seed.endpoint()),
        member());
    try (Connection connection = builder(EVERY_SECOND).build()) {
      await().until(() -> asked(seed) > 1);

      assertThat(endpoints(connection)).containsExactly(seed.endpoint());
      assertThat(failures()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"http://127.0.0.1:400200", "http://me:secret@127.0.0.1:1", "http://unmapped:1"})
  void skipsAnInvalidUrlWithOneWarningAndUsesTheOtherUrls(String invalid) {
    list(seed, CLUSTER, member(invalid, other.endpoint()));
    list(other, CLUSTER, member(invalid, other.endpoint()));
    MemberSync sync =
        MemberSync.builder()
            .interval(Duration.ofSeconds(1))
            .mapping(
                url -> {
                  if (url.contains("unmapped")) {
                    throw new IllegalStateException("no way to " + url);
                  }
                  return Optional.of(url);
                })
            .build();
    try (Connection connection = builder(sync).build()) {
      awaitEndpoints(connection, other.endpoint());
      await().until(() -> asked(other) > 1);

      assertThat(log.text())
          .containsOnlyOnce("ignoring an advertised URL of a member")
          .contains(invalid.replace("me:secret", "***"))
          .doesNotContain("secret");
    }
  }

  @Test
  void reportsAndIgnoresAMemberListWithoutAUsableUrl() {
    list(seed, CLUSTER, member("https://192.0.2.3:2379"));
    try (Connection connection = builder(EVERY_SECOND).build()) {
      await().until(() -> asked(seed) > 2);

      assertThat(endpoints(connection)).containsExactly(seed.endpoint());
      assertThat(failures())
          .singleElement()
          .asString()
          .contains("has a URL that can be used with http")
          .contains("https://192.0.2.3:2379");
      assertThat(log.text()).containsOnlyOnce("ignoring the member list");
      get(connection);
    }
  }

  @Test
  void keepsTheEndpointsIfTheMemberListCannotBeRead() {
    seed.on(
        ClusterGrpc.getMemberListMethod(),
        (request, call) -> call.fail(Status.PERMISSION_DENIED.withDescription("not for you")));
    try (Connection connection = builder(EVERY_SECOND).build()) {
      await().until(() -> asked(seed) > 2);

      assertThat(endpoints(connection)).containsExactly(seed.endpoint());
      assertThat(failures()).singleElement().asString().contains("not for you");
      assertThat(log.text()).containsOnlyOnce("ignoring the member list");
      get(connection);
    }
  }

  @Test
  void aListOfAnotherClusterIsRefused() {
    list(seed, CLUSTER, member(seed.endpoint()));
    try (Connection connection = builder(EVERY_SECOND).build()) {
      await().until(() -> asked(seed) > 0);

      list(seed, 0xdead, member(other.endpoint()));
      await().until(() -> !failures().isEmpty());

      assertThat(failures())
          .singleElement()
          .asString()
          .contains("a member of another cluster (dead) has answered");
      assertThat(endpoints(connection)).containsExactly(seed.endpoint());
      list(seed, CLUSTER, member(other.endpoint()));
      awaitEndpoints(connection, other.endpoint());
    }
  }

  @Test
  void followsTheMembersOfANewClusterIfANewClusterIsAllowed() {
    belongs(seed, CLUSTER);
    belongs(other, 0xdead);
    list(seed, CLUSTER, member(seed.endpoint()));
    list(other, 0xdead, member(other.endpoint()));
    try (Connection connection = builder(EVERY_SECOND).allowNewCluster(true).build()) {
      await().until(() -> asked(seed) > 0);

      seed.stop();
      belongs(seed, 0xdead);
      list(seed, 0xdead, member(other.endpoint()));
      seed.restart();

      awaitEndpoints(connection, other.endpoint());
      get(connection);
      assertThat(failures()).noneMatch(reason -> reason.contains("another cluster"));
    }
  }

  /** Some proxies report the cluster ID only in the member list. */
  @Test
  void rejectsAnAdvertisedUrlWhoseClusterIdDiffersFromTheMemberList() {
    belongs(other, 0xdead);
    list(seed, CLUSTER, member(other.endpoint()));
    try (Connection connection = builder(EVERY_SECOND).build()) {
      await()
          .untilAsserted(
              () ->
                  assertThat(connection.endpoints())
                      .map(status -> status.lastFailure().map(EndpointFailure::code))
                      .containsExactly(Optional.of(Code.CLUSTER_ID_MISMATCH), Optional.empty()));

      get(connection);

      assertThat(other.received(KVGrpc.getRangeMethod())).isEmpty();
    }
  }

  private static void belongs(ScriptedServer server, long clusterId) {
    StatusResponse status =
        StatusResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setClusterId(clusterId))
            .build();
    server.on(MaintenanceGrpc.getStatusMethod(), (request, call) -> call.reply(status));
  }

  @Test
  void usesTheSeedEndpointsWheneverNoAdvertisedUrlIsReachable() {
    try (TcpProxy advertised = TcpProxy.to("127.0.0.1", other.port())) {
      String url = "http://127.0.0.1:" + advertised.port();
      advertised.refuse();
      list(seed, CLUSTER, member(url));
      list(other, CLUSTER, member(url));
      try (Connection connection = builder(EVERY_SECOND).build()) {
        awaitEndpoints(connection, url, seed.endpoint());
        get(connection);
        assertThat(seed.received(KVGrpc.getRangeMethod())).hasSize(1);

        advertised.heal();
        awaitEndpoints(connection, url);
        advertised.refuse();
        awaitEndpoints(connection, url, seed.endpoint());

        get(connection);
        assertThat(seed.received(KVGrpc.getRangeMethod())).hasSize(2);
      }
    }
  }

  @Test
  void aMappingCanRewriteOrSkipAdvertisedUrls() {
    list(seed, CLUSTER, member("http://10.0.0.1:2379"), member("http://10.0.0.2:2379"));
    list(other, CLUSTER, member("http://10.0.0.1:2379"), member("http://10.0.0.2:2379"));
    MemberSync mapped =
        MemberSync.builder()
            .mapping(
                url ->
                    url.equals("http://10.0.0.1:2379")
                        ? Optional.of(other.endpoint())
                        : Optional.empty())
            .build();
    try (Connection connection = builder(mapped).build()) {
      awaitEndpoints(connection, other.endpoint());
    }
  }

  @Test
  void reportsAMappingThatThrowsAndKeepsTheEndpoints() {
    list(seed, CLUSTER, member("http://10.0.0.1:2379"));
    MemberSync broken =
        MemberSync.builder()
            .mapping(
                url -> {
                  throw new IllegalArgumentException("no way to " + url);
                })
            .build();
    try (Connection connection = builder(broken).build()) {
      await().until(() -> !failures().isEmpty());

      assertThat(failures()).singleElement().asString().contains("no way to http://10.0.0.1:2379");
      assertThat(endpoints(connection)).containsExactly(seed.endpoint());
      get(connection);
    }
  }

  @Test
  void skipsLoopbackAndWildcardUrlsIfTheSeedHasAnotherHostName() {
    try (DnsServer dns = DnsServer.start(new DnsRecords().host("seed.etcd.test", "127.0.0.1"))) {
      list(
          seed,
          CLUSTER,
          member("http://localhost:2379"),
          member("http://127.0.0.1:2379"),
          member("http://[::1]:2379"),
          member("http://[::1%25lo]:" + other.port()),
          member("http://0.0.0.0:2379"));
      try (Connection connection =
          builder(EVERY_SECOND)
              .endpoints("http://seed.etcd.test:" + seed.port())
              .dnsServers(dns.address())
              .build()) {
        await().until(() -> !failures().isEmpty());

        assertThat(failures())
            .singleElement()
            .asString()
            .contains("no started voting member has a URL");
        assertThat(endpoints(connection)).containsExactly("http://seed.etcd.test:" + seed.port());
      }
    }
  }

  @Test
  void refreshesTheMemberListEarlyIfAnEndpointDisconnects() {
    try (TcpProxy leaving = TcpProxy.to("127.0.0.1", other.port())) {
      String url = "http://127.0.0.1:" + leaving.port();
      list(seed, CLUSTER, member(url), member(seed.endpoint()));
      list(other, CLUSTER, member(url), member(seed.endpoint()));
      try (Connection connection =
          builder(MemberSync.builder().interval(Duration.ofDays(1)).build()).build()) {
        awaitEndpoints(connection, url, seed.endpoint());

        list(seed, CLUSTER, member(seed.endpoint()));
        leaving.refuse();

        awaitEndpoints(connection, seed.endpoint());
      }
    }
  }

  @Test
  void replaceEndpointsStopsFollowingMembers() {
    list(seed, CLUSTER, member(other.endpoint()));
    list(other, CLUSTER, member(other.endpoint()));
    try (Connection connection = builder(EVERY_SECOND).build()) {
      awaitEndpoints(connection, other.endpoint());

      connection.replaceEndpoints(List.of(seed.endpoint()));

      await()
          .during(Duration.ofSeconds(3))
          .until(() -> endpoints(connection).equals(List.of(seed.endpoint())));
    }
  }

  @Test
  @Measured
  void aGracefulCloseDoesNotWaitForAMemberListRequest() {
    seed.on(ClusterGrpc.getMemberListMethod(), (request, call) -> {});
    Connection connection = builder(EVERY_SECOND).build();
    await().until(() -> asked(seed) == 1);
    long start = System.nanoTime();

    boolean isQuiet = connection.close(Duration.ofSeconds(30));

    assertThat(isQuiet).isTrue();
    Timed.check(
        () ->
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                .isLessThan(Duration.ofSeconds(3)));
  }

  @Test
  void anIntervalOutOfBoundsIsRefused() {
    for (Duration interval : List.of(Duration.ofMillis(999), Duration.ofDays(2))) {
      assertThatThrownBy(() -> MemberSync.builder().interval(interval))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage(
              "interval must be between 1 s and 24 h, but was " + DurationText.of(interval));
    }
  }
}
