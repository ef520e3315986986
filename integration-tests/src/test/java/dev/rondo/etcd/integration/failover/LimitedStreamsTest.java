package dev.rondo.etcd.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests members that allow fewer streams on a connection than the client has calls in flight. */
@Timeout(120)
@FullRun.Scenarios
class LimitedStreamsTest {
  private static final int LIMIT = 20;
  private static final int PUTS = 100;
  private static final Duration SLOWNESS = Duration.ofSeconds(1);

  static List<EtcdBackend> backends() {
    return EtcdBackend.processes();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("backends")
  void moreSlowWritesThanStreamsAllSucceed(EtcdBackend backend) {
    List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
    RecordedEvents watched = new RecordedEvents();
    try (EtcdCluster cluster =
            backend
                .cluster()
                .members(3)
                .partitionable()
                .electionTimeout(Duration.ofSeconds(3))
                .flag("--max-concurrent-streams=" + LIMIT)
                .start();
        Etcd client = Etcd.builder().endpoints(cluster.endpoints()).listener(events::add).build();
        var lease = client.leases().keep(Duration.ofSeconds(5));
        var watch = client.kv().watch(KeyRange.all(), watched)) {
      await().until(() -> AllConnected.of(client.connection()));
      EtcdMember leader = cluster.leader();
      events.clear();

      leader.isolate(); // it accepts writes, but has no quorum for them
      List<CompletableFuture<?>> puts =
          IntStream.range(0, PUTS)
              .<CompletableFuture<?>>mapToObj(i -> client.kv().async().put("key" + i, "value"))
              .toList();
      Sleep.of(SLOWNESS);
      leader.heal();
      puts.forEach(put -> put.handle((response, failure) -> null).join());

      System.out.printf(
          "[figure] %s, %d writes of %s with %d streams: %d succeed%n",
          backend,
          PUTS,
          SLOWNESS,
          LIMIT,
          puts.stream().filter(put -> !put.isCompletedExceptionally()).count());
      assertThat(puts).noneMatch(CompletableFuture::isCompletedExceptionally);
      assertThat(events).noneMatch(ConnectionEvent.Disconnected.class::isInstance);
      watched.awaitChanges(PUTS);
      assertThat(watched.ends).isEmpty();
      assertThat(lease.isAlive()).isTrue();
    }
  }
}
