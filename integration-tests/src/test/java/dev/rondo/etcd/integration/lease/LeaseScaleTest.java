package dev.rondo.etcd.integration.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.PutResult;
import dev.rondo.etcd.lease.AsyncLeaseClient;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.lease.LeaseState;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Keeps very many leases, then closes their client. */
@Timeout(300)
@FullRun.Heavy
@Measured
class LeaseScaleTest {
  private static final Duration TTL = Lengths.of(Duration.ofSeconds(5), Duration.ofSeconds(30));
  private static final Duration KEPT = Lengths.of(Duration.ofSeconds(8), Duration.ofSeconds(75));
  private static final int LEASES = Lengths.of(2_000, 10_000);
  private static final int AT_A_TIME = 100;
  private static final KeyRange KEYS = KeyRange.prefix("worker-");

  @Test
  void keepsManyLeasesAliveAndAllExpireAfterTheClientCloses() {
    try (var cluster = CompanionCluster.builder().members(3).start();
        var watching = connect(cluster)) {
      var kv = KvClient.over(watching);
      var changes = new CopyOnWriteArrayList<LeaseState>();
      long closed;
      try (var connection = connect(cluster)) {
        for (var lease : keepMany(connection)) {
          lease.onStateChange(status -> changes.add(status.state()));
        }
        assertThat(count(kv)).isEqualTo(LEASES);

        await()
            .atMost(KEPT.plusSeconds(30))
            .during(KEPT)
            .untilAsserted(
                () -> {
                  assertThat(changes).isEmpty();
                  assertThat(count(kv)).isEqualTo(LEASES);
                });
        closed = System.nanoTime();
      }

      await().atMost(TTL.plusSeconds(30)).until(() -> count(kv) == 0);
      var late = Duration.ofNanos(System.nanoTime() - closed).minus(TTL);
      new Figure("all keys gone after the time to live", Duration.ofSeconds(2)).check(late);
    }
  }

  private static Connection connect(CompanionCluster cluster) {
    return Connection.builder().endpoints(cluster.endpoints()).build();
  }

  /**
   * Keeps all leases, each with a key. Grants only a hundred at a time, because a lease could
   * expire while its first renewal waits behind thousands of calls.
   */
  private static List<KeptLease> keepMany(Connection connection) {
    var leases = LeaseClient.over(connection).async();
    var kv = KvClient.over(connection).async();
    var kept = new ArrayList<KeptLease>();
    for (int i = 0; i < LEASES; i += AT_A_TIME) {
      kept.addAll(keep(leases, kv, i, i + AT_A_TIME));
    }
    return kept;
  }

  private static List<KeptLease> keep(AsyncLeaseClient leases, AsyncKvClient kv, int from, int to) {
    var kept = new ArrayList<CompletableFuture<KeptLease>>();
    var puts = new ArrayList<CompletableFuture<PutResult>>();
    for (int i = from; i < to; i++) {
      var key = "worker-" + i;
      var lease = leases.keep(TTL);
      kept.add(lease);
      puts.add(lease.thenCompose(granted -> kv.put(key, "here", put -> put.lease(granted.id()))));
    }
    puts.forEach(CompletableFuture::join);
    return kept.stream().map(CompletableFuture::join).toList();
  }

  private static long count(KvClient kv) {
    return kv.get(KEYS, get -> get.countOnly()).count();
  }
}
