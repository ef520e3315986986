package dev.rondo.etcd.integration.login;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.front.Front;
import dev.rondo.etcd.testing.front.Haproxy;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that clients keep their tokens through faults that only make requests wait. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
@FullRun.Scenarios
@Timeout(180)
class NoNeedlessLoginTest {
  private static final Duration FAULT = Duration.ofSeconds(5);

  @Parameter EtcdBackend backend;

  @Test
  void networkOutagesCauseNoLogin() {
    assertNoLogin(
        cluster -> {
          List<TcpProxy> links = cluster.members().stream().map(EtcdMember::proxy).toList();
          inflict(links, TcpProxy::blackhole, TcpProxy::heal);
          inflict(links, TcpProxy::refuse, TcpProxy::heal);
        });
  }

  @Test
  void stallsAndOverloadCauseNoLogin() {
    assertNoLogin(
        cluster -> {
          inflict(cluster.followers().subList(0, 1), EtcdMember::pause, EtcdMember::resume);
          inflict(cluster.members().subList(0, 2), EtcdMember::pause, EtcdMember::resume);
          inflict(
              cluster.members(),
              member -> member.throttle(Duration.ofMillis(20), Duration.ofMillis(700)),
              EtcdMember::unthrottle);
        });
  }

  private static <T> void inflict(List<T> victims, Consumer<T> fault, Consumer<T> repair) {
    victims.forEach(fault);
    Sleep.of(FAULT);
    victims.forEach(repair);
  }

  private void assertNoLogin(Consumer<EtcdCluster> faults) {
    var logins = new Guarded.Logins();
    try (Guarded guarded = Guarded.start(backend.cluster().members(3).proxied());
        Front balancer = Haproxy.start(guarded.cluster, options -> options.http2().roundRobin());
        ClientFleet fleet = new ClientFleet()) {
      fleet.add("direct", () -> alice(guarded.cluster.endpoints(), logins));
      fleet.add("balancer", () -> alice(List.of(balancer.endpoint()), logins));
      fleet.keepLeases();
      int before = logins.count();

      faults.accept(guarded.cluster);
      fleet.requireRenewals();
      guarded.cluster.awaitHealthy(PATIENCE);

      fleet.awaitWorking(guarded);
      assertThat(logins.count()).isEqualTo(before);
    }
  }

  private static Etcd alice(List<String> endpoints, Guarded.Logins logins) {
    return Etcd.builder()
        .endpoints(endpoints)
        .user(Guarded.ALICE, Guarded.ALICE_PASSWORD)
        .grpc(logins.tuning())
        .build();
  }
}
