package dev.rondo.etcd.integration.oneaddress;

import static dev.rondo.etcd.integration.oneaddress.Fronts.members;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.front.DnsName;
import dev.rondo.etcd.testing.front.EtcdGateway;
import dev.rondo.etcd.testing.front.Front;
import dev.rondo.etcd.testing.front.Haproxy;
import dev.rondo.etcd.testing.front.HaproxyOptions;
import dev.rondo.etcd.testing.front.Nginx;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests clients with one address while a follower fails, and stays that way. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
@Timeout(180)
class FaultBehindOneAddressTest {
  /** Enough that some watch and some renewal are at the faulty member. */
  private static final int CLIENTS = 6;

  private static final Duration TTL = Duration.ofSeconds(30);

  @Parameter EtcdBackend backend;

  @Test
  void aNameSurvivesAnIsolatedFollower() {
    survives(DnsName::start, EtcdMember::isolate);
  }

  @Test
  void haproxySurvivesAnIsolatedFollower() {
    survives(cluster -> Haproxy.start(cluster, HaproxyOptions::roundRobin), EtcdMember::isolate);
  }

  @Test
  void nginxSurvivesAFrozenFollower() {
    survives(Nginx::start, EtcdMember::pause);
  }

  @Test
  @FullRun.Scenarios
  void nginxSurvivesAnIsolatedFollower() {
    survives(Nginx::start, EtcdMember::isolate);
  }

  @Test
  @FullRun.Scenarios
  void theGatewaySurvivesAFrozenFollower() {
    survives(EtcdGateway::start, EtcdMember::pause);
  }

  private void survives(Function<EtcdCluster, Front> start, Consumer<EtcdMember> fault) {
    List<Etcd> clients = new ArrayList<>();
    try (EtcdCluster cluster = backend.cluster().members(3).partitionable().start();
        Front front = start.apply(cluster)) {
      List<String> changes = new CopyOnWriteArrayList<>();
      EtcdMember follower = cluster.followers().get(0);
      try {
        for (int i = 0; i < CLIENTS; i++) {
          Etcd etcd = Fronts.builder(front).exactlyOnce().build();
          clients.add(etcd);
          etcd.kv().watch(KeyRange.key("config"), batch -> record(batch.events(), changes));
          await().until(() -> hasChoice(etcd));
        }

        fault.accept(follower);

        for (Etcd etcd : clients) {
          etcd.kv().put("config", "value");
          assertThat(etcd.kv().get("config")).isPresent();
          assertThat(etcd.kv().get(KeyRange.prefix("config")).count()).isOne();
          try (KeptLease lease = etcd.leases().keep(TTL);
              HeldLock lock = etcd.coordination().lock("job").acquire(TTL)) {
            assertThat(etcd.leases().keepAliveOnce(lease.id()).ttl()).isEqualTo(TTL);
            assertThat(lock.isHeld()).isTrue();
          }
        }
        await().until(() -> changes.size() >= CLIENTS * CLIENTS);
        assertThat(changes).hasSize(CLIENTS * CLIENTS);
      } finally {
        clients.forEach(Etcd::close);
      }
    }
  }

  private static void record(List<WatchEvent> events, List<String> changes) {
    events.stream().filter(WatchEvent.Put.class::isInstance).forEach(put -> changes.add("put"));
  }

  private static boolean hasChoice(Etcd etcd) {
    etcd.kv().get("config");
    return members(etcd).size() == 3 || Fronts.status(etcd).balancesRequests();
  }
}
