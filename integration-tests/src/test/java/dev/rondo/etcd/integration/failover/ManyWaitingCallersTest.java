package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.testing.timing.Timed.timeOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests ten thousand callers that wait for a cluster that is down. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
@Timeout(180)
@FullRun.Heavy
@Measured
class ManyWaitingCallersTest {
  private static final int CALLERS = 10_000;
  private static final Duration DOWN = Lengths.of(Duration.ofSeconds(6), Duration.ofSeconds(20));

  @Parameter EtcdBackend backend;

  /** Returns the number of connection attempts to each member so far. */
  private static List<Long> knocks(EtcdCluster cluster) {
    return cluster.members().stream().map(member -> member.proxy().accepted()).toList();
  }

  private static long usedMemory() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }

  /** Returns the threads of all clients, except for the event loops, which they share. */
  private static Set<Thread> ownThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().matches("rondo-(?!io-).*"))
        .collect(Collectors.toSet());
  }

  @Test
  void waitingCallersUseFewResourcesDuringAnOutageAndAreServedSoonAfterIt() {
    try (EtcdCluster healthy = backend.cluster().members(3).proxied().start();
        Connection connection = Connection.builder().endpoints(healthy.endpoints()).build()) {
      crowd(clientOf(connection)).join(); // warms up the JVM
    }
    waitOutAnOutage();
  }

  private static AsyncKvClient clientOf(Connection connection) {
    await().until(() -> AllConnected.of(connection));
    return KvClient.over(connection).with(call -> call.timeout(Duration.ofMinutes(1))).async();
  }

  private void waitOutAnOutage() {
    Set<Thread> ofOthers = ownThreads();
    try (EtcdCluster cluster = backend.cluster().members(3).proxied().start();
        Connection connection = Connection.builder().endpoints(cluster.endpoints()).build()) {
      AsyncKvClient kv = clientOf(connection);
      cluster.members().forEach(EtcdMember::kill);
      await()
          .until(
              () -> connection.endpoints().stream().noneMatch(ManyWaitingCallersTest::isConnected));
      long memoryBefore = usedMemory();

      CompletableFuture<Void> crowd = crowd(kv);
      List<List<Long>> everySecond = new ArrayList<>();
      for (long second = 0; second <= DOWN.toSeconds(); second++) {
        everySecond.add(knocks(cluster));
        Sleep.of(Duration.ofSeconds(1));
      }
      List<Thread> threads =
          ownThreads().stream().filter(thread -> !ofOthers.contains(thread)).toList();
      long memory = usedMemory() - memoryBefore;
      cluster.members().forEach(EtcdMember::restart);
      await()
          .pollInterval(Duration.ofMillis(20))
          .until(() -> cluster.members().stream().anyMatch(EtcdMember::isServing));
      Duration served = timeOf(crowd::join);

      System.out.printf(
          "[figure] %s, crowd of %d: %d threads, %d KiB, connection attempts each second %s%n",
          backend, CALLERS, threads.size(), memory / 1024, everySecond);
      assertThat(threads).hasSizeLessThan(10);
      assertThat(memory).isLessThan(CALLERS * 16L * 1024);
      for (int i = 0; i < 3; i++) {
        long knocks = everySecond.get(everySecond.size() - 1).get(i) - everySecond.get(2).get(i);
        // the measured seconds may be slightly too long
        assertThat(knocks).isLessThanOrEqualTo(3L * (DOWN.toSeconds() - 2) + 2);
      }
      new Figure(backend + ", crowd: all served after the cluster is back", Duration.ofSeconds(3))
          .check(served);
    }
  }

  /** Starts the reads of all callers, and returns the future of their end. */
  private static CompletableFuture<Void> crowd(AsyncKvClient kv) {
    return CompletableFuture.allOf(
        IntStream.range(0, CALLERS)
            .mapToObj(i -> kv.get(KeyRange.key("a")))
            .toArray(CompletableFuture[]::new));
  }

  private static boolean isConnected(EndpointStatus status) {
    return status.state() == EndpointStatus.State.CONNECTED;
  }
}
