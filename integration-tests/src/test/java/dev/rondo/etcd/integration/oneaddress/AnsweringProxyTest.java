package dev.rondo.etcd.integration.oneaddress;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent.Disconnected;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.integration.Renewals;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.front.DnsName;
import dev.rondo.etcd.testing.front.Front;
import dev.rondo.etcd.testing.front.Haproxy;
import dev.rondo.etcd.testing.front.Nginx;
import dev.rondo.etcd.testing.front.Sidecars;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests clients behind proxies that keep the connection, and answer for a dead member. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
@Timeout(180)
class AnsweringProxyTest {
  @Parameter EtcdBackend backend;
  private final List<Etcd> clients = new ArrayList<>();
  private final List<Front> fronts = new ArrayList<>();
  private EtcdCluster cluster;

  @BeforeEach
  void start() {
    cluster = backend.cluster().members(3).start();
  }

  @AfterEach
  void close() {
    clients.forEach(Etcd::close);
    fronts.forEach(Front::close);
    cluster.close();
  }

  private Sidecars sidecars() {
    Sidecars sidecars = Sidecars.start(cluster);
    fronts.add(sidecars);
    return sidecars;
  }

  private Front balancer() {
    Front balancer = Haproxy.start(cluster, options -> options.http2().roundRobin());
    fronts.add(balancer);
    return balancer;
  }

  private Etcd connect(ConnectionBuilder<Etcd> builder) {
    Etcd etcd = builder.build();
    clients.add(etcd);
    return etcd;
  }

  private Etcd connectToAll(ConnectionBuilder<Etcd> builder) {
    Etcd etcd = connect(builder);
    await().until(() -> reachedMembers(etcd) == 3);
    return etcd;
  }

  private static int reachedMembers(Etcd etcd) {
    return etcd.connection().endpoints().stream().mapToInt(status -> status.members().size()).sum();
  }

  private static void awaitPut(Etcd etcd, String value) {
    await("a successful put")
        .ignoreExceptionsInstanceOf(EtcdException.class)
        .untilAsserted(() -> etcd.kv().put("key", value));
  }

  @Test
  @Measured
  void writeOnlyClientsFailOverFromADeadLeaderBehindSidecars() {
    Sidecars sidecars = sidecars();
    Etcd named = connectToAll(Fronts.builder(sidecars));
    Etcd listed = connectToAll(Etcd.builder().endpoints(sidecars.endpoints()));
    Etcd once = connectToAll(Fronts.builder(sidecars).exactlyOnce());
    clients.forEach(etcd -> etcd.kv().put("key", "before"));

    cluster.leader().kill();

    new Figure("puts after the leader's death behind sidecars", Duration.ofSeconds(3))
        .check(
            () -> {
              awaitPut(named, "after");
              awaitPut(listed, "after");
              once.kv().put("key", "after");
            });
    await().until(() -> clients.stream().allMatch(etcd -> reachedMembers(etcd) == 2));
  }

  @Test
  @FullRun.Scenarios
  void callsWatchesAndLeasesFollowMembersToNewAddresses() {
    Sidecars sidecars = sidecars();
    Etcd writer = connectToAll(Fronts.builder(sidecars));
    Etcd idle = connectToAll(Fronts.builder(sidecars));
    KeyCache cache = connectToAll(Fronts.builder(sidecars)).kv().cache(KeyRange.all());
    KeptLease lease = connectToAll(Fronts.builder(sidecars)).leases().keep(PATIENCE);
    writer.kv().put("key", "before");

    for (EtcdMember member : cluster.members()) {
      member.stop();
      sidecars.move(member);
      member.restart();
      member.awaitApplied();
    }

    awaitPut(writer, "after");
    assertThat(idle.kv().get("key")).isPresent();
    await().until(() -> hasValue(cache, "after"));
    Renewals.awaitConfirmed(lease);
    assertThat(lease.isAlive()).isTrue();
  }

  @Test
  void callsFailAsUnavailableIfTheLoadBalancerHasNoLiveMembersAtStartup() {
    Front balancer = Nginx.start(cluster);
    fronts.add(balancer);
    cluster.members().forEach(EtcdMember::kill);

    Etcd etcd = connect(Fronts.builder(balancer).calls(call -> call.waitForReady(false)));

    await()
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> etcd.kv().get("key"))
                    .hasMessageContaining("a proxy answers in place of etcd: HTTP status code 502")
                    .isInstanceOfSatisfying(
                        EtcdException.class,
                        e -> assertThat(e.code()).isEqualTo(Code.UNAVAILABLE)));
  }

  @Test
  void aClientThatFirstReachesADeadFollowerFindsTheOtherMembers() {
    Sidecars sidecars = sidecars();
    DnsName name = sidecars.name();
    EtcdMember dead = cluster.followers().get(0);
    dead.kill();
    List<EtcdMember> living = cluster.members().stream().filter(member -> member != dead).toList();
    living.forEach(member -> name.proxy(member).refuse());

    Etcd etcd = connect(Fronts.builder(sidecars));
    await().until(() -> name.proxy(dead).accepted() > 0);
    living.forEach(member -> name.proxy(member).accept());

    etcd.kv().put("key", "value");
    Fronts.awaitMembers(etcd, living);
  }

  @Test
  @Measured
  @FullRun.Scenarios
  void cachesAvoidAFrozenFollowerIfTheLoadBalancerStartedBeforeEtcd() {
    cluster.members().forEach(EtcdMember::kill);
    Front balancer = balancer();
    for (int i = 0; i < 6; i++) {
      Etcd etcd = connect(Fronts.builder(balancer));
      await().until(() -> Fronts.status(etcd).state() != EndpointStatus.State.CONNECTING);
    }
    cluster.members().forEach(EtcdMember::restart);
    cluster.awaitHealthy(PATIENCE);
    List<KeyCache> caches = clients.stream().map(etcd -> etcd.kv().cache(KeyRange.all())).toList();

    for (EtcdMember follower : cluster.followers()) {
      follower.pause();
      cluster.etcdctl("put", "key", follower.name());
      new Figure("caches behind a balancer that was up before etcd", Duration.ofSeconds(4))
          .check(
              () ->
                  await("current caches")
                      .until(
                          () ->
                              caches.stream().allMatch(cache -> hasValue(cache, follower.name()))));
      follower.resume();
      follower.awaitApplied();
    }

    assertThat(clients).allMatch(etcd -> Fronts.status(etcd).balancesRequests());
  }

  private static boolean hasValue(KeyCache cache, String value) {
    return cache.get("key").filter(kv -> kv.value().utf8().equals(value)).isPresent();
  }

  @ParameterizedTest(name = "behind a sidecar: {0}")
  @ValueSource(booleans = {false, true})
  @FullRun.Scenarios
  void aMemberWithoutALeaderKeepsItsConnection(boolean hasSidecar) {
    List<String> urls = hasSidecar ? sidecars().endpoints() : cluster.endpoints();
    List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
    Etcd etcd = connectToAll(Etcd.builder().endpoints(urls).listener(events::add));
    KeyCache cache = etcd.kv().cache(KeyRange.all());
    List<EtcdMember> majority = cluster.members().subList(1, 3);

    majority.forEach(EtcdMember::kill);
    KvClient hasty = etcd.kv().with(call -> call.timeout(Duration.ofSeconds(2)));
    await()
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> hasty.get("key"))
                    .hasStackTraceContaining("etcdserver: no leader"));
    assertThatThrownBy(() -> hasty.put("key", "refused")).isInstanceOf(EtcdException.class);
    majority.forEach(EtcdMember::restart);
    awaitPut(etcd, "after");
    await().until(() -> hasValue(cache, "after"));

    assertThat(events)
        .noneMatch(
            event ->
                event instanceof Disconnected lost
                    && lost.endpoint().equals(Endpoint.parse(urls.get(0))));
  }
}
