package dev.rondo.etcd.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.integration.rig.BackgroundLoad;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.AsyncLeaseClient;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.lease.LeaseGrant;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.fault.BusyLoops;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests a client while other processes use all processors. No healthy member may appear
 * unresponsive.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
@Timeout(180)
@FullRun.Heavy
class BusyMachineTest {
  private static final Duration LENGTH = Lengths.of(Duration.ofSeconds(8), Duration.ofSeconds(60));
  private static final int CALLERS = 8;
  private static final int READS = 12_000;
  private static final Duration LEASE_TTL = Duration.ofSeconds(6);

  @Parameter EtcdBackend backend;

  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();

  @Test
  void cpuLoadCausesNoDisconnectsAndNoRetryStorm() throws Exception {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Connection connection =
            Connection.builder().endpoints(cluster.endpoints()).listener(events::add).build()) {
      await().until(() -> AllConnected.of(connection));
      events.clear();
      BusyLoops others = takeAllProcessors(2);
      List<BackgroundLoad.LoadCall> loadCalls;
      try (BackgroundLoad load =
          BackgroundLoad.start(KvClient.over(connection), "busy/", CALLERS, CALLERS)) {
        Sleep.of(LENGTH);
        loadCalls = load.stop();
      } finally {
        others.close();
      }

      long repeated = events.stream().filter(ConnectionEvent.Retried.class::isInstance).count();
      System.out.printf(
          "[figure] %s, busy machine: %d calls, longest %d ms, %d retried%n",
          backend,
          loadCalls.size(),
          loadCalls.stream().mapToLong(loadCall -> loadCall.took().toMillis()).max().orElse(0),
          repeated);
      assertThat(events).noneMatch(ConnectionEvent.Disconnected.class::isInstance);
      assertThat(BackgroundLoad.failures(loadCalls, true)).isEmpty();
      assertThat(repeated).isLessThanOrEqualTo(loadCalls.size() / 100);
    }
  }

  @Test
  void equalMembersGetAThirdOfTheReadsEach() throws Exception {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Connection connection = Connection.builder().endpoints(cluster.endpoints()).build()) {
      await().until(() -> AllConnected.of(connection));
      KvClient kv = KvClient.over(connection);
      Map<MemberId, Integer> answered = new HashMap<>();
      BusyLoops others = takeAllProcessors(2);
      try {
        for (int i = 0; i < READS; i++) {
          answered.merge(kv.get(KeyRange.key("a")).header().memberId(), 1, Integer::sum);
        }
      } finally {
        others.close();
      }

      System.out.printf(
          "[figure] %s, busy machine: reads by member %s%n", backend, answered.values());
      assertThat(answered.values())
          .hasSize(3)
          .allSatisfy(reads -> assertThat(reads).isCloseTo(READS / 3, withinPercentage(5)));
    }
  }

  @Test
  void keepsAThousandExistingLeasesAlive() throws Exception {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Connection connection = Connection.builder().endpoints(cluster.endpoints()).build()) {
      AsyncLeaseClient leases = LeaseClient.over(connection).async();
      await().until(() -> AllConnected.of(connection));
      List<LeaseId> granted =
          IntStream.range(0, 1_000).mapToObj(i -> leases.grant(LEASE_TTL)).toList().stream()
              .map(CompletableFuture::join)
              .map(LeaseGrant::id)
              .toList();
      BusyLoops others = takeAllProcessors(10);
      try {
        long start = System.nanoTime();
        List<KeptLease> kept =
            granted.stream().map(leases::keep).toList().stream()
                .map(CompletableFuture::join)
                .toList();
        System.out.printf(
            "[figure] %s, busy machine: 1,000 existing leases kept after %d ms%n",
            backend, (System.nanoTime() - start) / 1_000_000);
        Sleep.of(LENGTH);
        assertThat(kept).allMatch(lease -> !lease.whenLost().isDone());
        assertThat(leases.list().join()).containsExactlyInAnyOrderElementsOf(granted);
      } finally {
        others.close();
      }
    }
  }

  private static BusyLoops takeAllProcessors(int loopsForEach) throws IOException {
    return new BusyLoops(loopsForEach * Runtime.getRuntime().availableProcessors());
  }
}
