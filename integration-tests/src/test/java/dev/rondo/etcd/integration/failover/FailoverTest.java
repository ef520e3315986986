package dev.rondo.etcd.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.integration.BackgroundLoad;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Kills members while readers and writers are active. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
@Timeout(300)
@Measured
class FailoverTest {
  private static final int CALLERS = 8;

  @Parameter EtcdBackend backend;

  private final ExecutorService threads = Executors.newCachedThreadPool(); // for blocking calls

  private EtcdCluster cluster;
  private Connection connection;
  private KvClient kv;
  private @Nullable BackgroundLoad load;

  @BeforeEach
  void start() {
    cluster = backend.cluster().members(3).start();
    connection = Connection.builder().endpoints(cluster.endpoints()).build();
    kv = KvClient.over(connection);
    await().until(() -> isConnectedTo(3));
  }

  @AfterEach
  void stop() {
    if (load != null) {
      load.close(); // otherwise callers would retry on a closed connection in a tight loop
    }
    connection.close();
    cluster.close();
    threads.shutdownNow();
  }

  private boolean isConnectedTo(int endpoints) {
    return connection.endpoints().stream()
            .filter(status -> status.state() == EndpointStatus.State.CONNECTED)
            .count()
        == endpoints;
  }

  private static void awaitLoad(BackgroundLoad load) {
    await().until(() -> load.successes() > 1_000);
  }

  @Test
  void aFollowerIsKilledAndComesBack() {
    EtcdMember follower = cluster.followers().get(0);
    load = BackgroundLoad.start(kv, "follower/", CALLERS, CALLERS);
    awaitLoad(load);

    long killed = System.nanoTime();
    follower.kill();
    Duration down = Lengths.of(Duration.ofSeconds(1), Duration.ofSeconds(15));
    Sleep.of(down);
    long restarted = System.nanoTime();
    follower.restart();
    follower.awaitReady();
    long ready = System.nanoTime();
    await()
        .until(
            () ->
                load.calls().stream().anyMatch(loadCall -> isServedBy(loadCall, follower, ready)));
    List<BackgroundLoad.LoadCall> loadCalls = load.stop();

    BackgroundLoad.assertNoReadFailed(loadCalls);
    assertThat(BackgroundLoad.unknownWrites(loadCalls))
        .hasSizeLessThanOrEqualTo(CALLERS)
        .allSatisfy(call -> assertThat(call.failure().endpoint()).contains(follower.endpoint()));
    new Figure(backend + ", follower killed: last unknown write began", Duration.ofMillis(250))
        .check(BackgroundLoad.lastStartAfter(killed, BackgroundLoad.unknownWrites(loadCalls)));
    load.assertAppliedAtMostOnce(loadCalls);
    new Figure(backend + ", follower killed: longest gap between reads", Duration.ofMillis(250))
        .check(BackgroundLoad.longestGap(loadCalls, true, killed, restarted));
    new Figure(
            backend + ", follower killed: serves again after it is ready", Duration.ofMillis(500))
        .check(firstServedBy(loadCalls, follower, ready));
  }

  private static boolean isServedBy(
      BackgroundLoad.LoadCall loadCall, EtcdMember member, long from) {
    return loadCall.hasSucceeded()
        && loadCall.end() >= from
        && loadCall.member().value() == member.id();
  }

  private static Duration firstServedBy(
      List<BackgroundLoad.LoadCall> loadCalls, EtcdMember member, long from) {
    return Duration.ofNanos(
        loadCalls.stream()
                .filter(loadCall -> isServedBy(loadCall, member, from))
                .mapToLong(BackgroundLoad.LoadCall::end)
                .min()
                .orElseThrow()
            - from);
  }

  @Test
  void theLeaderIsKilled() {
    EtcdMember leader = cluster.leader();
    // The timeout is so long that calls end only by a response of the cluster.
    KvClient patient = kv.with(call -> call.timeout(Duration.ofMinutes(1)));
    load = BackgroundLoad.start(patient, "leader/", CALLERS, CALLERS);
    awaitLoad(load);

    long killed = System.nanoTime();
    leader.kill();
    cluster.awaitLeaderOtherThan(leader);
    long elected = System.nanoTime();
    long before = load.successes();
    await().until(() -> load.successes() > before + 1_000);
    List<BackgroundLoad.LoadCall> loadCalls = load.stop();

    BackgroundLoad.assertNoReadFailed(loadCalls);
    List<BackgroundLoad.LoadCall> unknown = BackgroundLoad.unknownWrites(loadCalls);
    new Figure(
            backend + ", leader killed: last unknown write began after the election",
            Duration.ofMillis(50))
        .check(BackgroundLoad.lastStartAfter(elected, unknown));
    load.assertAppliedAtMostOnce(loadCalls);
    new Figure(
            backend + ", leader killed: reads are back after the election", Duration.ofMillis(500))
        .check(BackgroundLoad.firstSuccess(loadCalls, true, elected));
    if (!unknown.isEmpty()) { // a write is not always in flight
      new Figure(backend + ", leader killed: longest unknown write", Duration.ofMillis(2_500))
          .check(BackgroundLoad.longest(unknown));
    }
    System.out.printf(
        "[figure] %s, leader killed: elected after %d ms, %d of %d writes unknown%n",
        backend,
        Duration.ofNanos(elected - killed).toMillis(),
        unknown.size(),
        loadCalls.stream().filter(call -> !call.isRead()).count());
  }

  @Test
  void allMembersAreDownForAWhile() {
    load = BackgroundLoad.start(kv, "all-down/", CALLERS, 0);
    awaitLoad(load);

    long killed = System.nanoTime();
    cluster.members().forEach(EtcdMember::kill);
    Duration down = Lengths.of(Duration.ofSeconds(5), Duration.ofSeconds(30));
    Sleep.of(down);
    CompletableFuture<Long> probe =
        CompletableFuture.supplyAsync(this::firstAnswerToANewcomer, threads);
    cluster.members().forEach(EtcdMember::restart);
    long answered = probe.join();
    await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () ->
                load.calls().stream()
                    .anyMatch(
                        loadCall ->
                            loadCall.hasSucceeded() && loadCall.end() > killed + down.toNanos()));
    List<BackgroundLoad.LoadCall> loadCalls = load.stop();

    long first =
        killed
            + down.toNanos()
            + BackgroundLoad.firstSuccess(loadCalls, true, killed + down.toNanos()).toNanos();
    new Figure(backend + ", all down: first success after a new client's", Duration.ofSeconds(1))
        .check(Duration.ofNanos(Math.max(0, first - answered)));
  }

  /** Uses new connections, so that only the cluster itself delays the response. */
  private long firstAnswerToANewcomer() {
    CompletableFuture<?>[] answers =
        cluster.members().stream()
            .map(member -> CompletableFuture.supplyAsync(() -> firstAnswerOf(member), threads))
            .toArray(CompletableFuture<?>[]::new);
    return (Long) CompletableFuture.anyOf(answers).join();
  }

  private static long firstAnswerOf(EtcdMember member) {
    await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(20))
        .until(member::isServing);
    return System.nanoTime();
  }
}
