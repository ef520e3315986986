package dev.rondo.etcd.integration.oneaddress;

import static dev.rondo.etcd.integration.oneaddress.Fronts.awaitMembers;
import static dev.rondo.etcd.integration.oneaddress.Fronts.members;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.GrpcProxy;
import dev.rondo.etcd.testing.front.Haproxy;
import dev.rondo.etcd.testing.front.HaproxyOptions;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests balancers behind which looking for members is in vain, or is undone. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#real")
@Timeout(180)
@FullRun.Scenarios
class AwkwardBalancerTest {
  @Parameter EtcdBackend backend;

  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();

  @Test
  void keepsASingleConnectionUnderSessionAffinity() {
    try (EtcdCluster cluster = backend.cluster().members(3).proxied().start();
        Haproxy front = Haproxy.start(cluster, HaproxyOptions::sourceAffinity);
        Etcd etcd = Fronts.builder(front).listener(events::add).build()) {
      etcd.kv().put("key", "");
      TcpProxy chosen = cluster.memberWithId(members(etcd).get(0)).proxy();
      long before = chosen.accepted();

      await().until(() -> chosen.accepted() > before && chosen.connections() == 1);

      assertThat(members(etcd)).hasSize(1);
      assertThat(events).noneMatch(ConnectionEvent.Disconnected.class::isInstance);
    }
  }

  @Test
  void connectionsQueuedAtTheLoadBalancersLimitDoNotAffectCalls() {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Haproxy front = Haproxy.start(cluster, options -> options.maxConnections(1));
        Etcd etcd = Fronts.builder(front).listener(events::add).build()) {
      renewTwice(etcd);

      assertThat(members(etcd)).hasSize(1);
      assertThat(events).noneMatch(ConnectionEvent.Disconnected.class::isInstance);
    }
  }

  @Test
  void reconnectsAfterTheLoadBalancerClosesIdleConnections() {
    try (EtcdCluster cluster = backend.cluster().members(3).proxied().start();
        Haproxy front =
            Haproxy.start(
                cluster, options -> options.roundRobin().idleTimeout(Duration.ofSeconds(2)));
        Etcd etcd = Fronts.builder(front).build()) {
      awaitMembers(etcd, cluster.members());
      long before = accepted(cluster);

      await().until(() -> accepted(cluster) >= before + 3);

      awaitMembers(etcd, cluster.members());
      assertThat(etcd.kv().get("key")).isEmpty();
    }
  }

  private static long accepted(EtcdCluster cluster) {
    return cluster.members().stream().mapToLong(member -> member.proxy().accepted()).sum();
  }

  @Test
  void behindTheGrpcProxyStreamsDoNotRotateAndReadsSurviveAFrozenFollower() {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        GrpcProxy proxy = GrpcProxy.start(cluster);
        Etcd etcd = Etcd.builder().endpoints(proxy.endpoint()).listener(events::add).build()) {
      await().until(() -> etcd.kv().get("key").isEmpty() && Fronts.status(etcd).balancesRequests());
      renewTwice(etcd);
      assertThat(events).noneMatch(ConnectionEvent.Rotated.class::isInstance);

      cluster.followers().get(0).pause();

      for (int i = 0; i < 12; i++) {
        assertThat(etcd.kv().get("key")).isEmpty();
        assertThat(etcd.kv().get(KeyRange.prefix("key")).count()).isZero();
      }
    }
  }

  private static void renewTwice(Etcd etcd) {
    try (KeptLease lease = etcd.leases().keep(Duration.ofSeconds(6))) {
      AtomicInteger renewals = new AtomicInteger();
      var unused = lease.onRenewal(grant -> renewals.incrementAndGet());
      await().until(() -> renewals.get() >= 2);
    }
  }
}
