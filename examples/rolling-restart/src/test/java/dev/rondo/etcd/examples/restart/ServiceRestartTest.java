package dev.rondo.etcd.examples.restart;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the example, and its services on real etcd. With {@code -Plong}, each instance restarts
 * under each fault, and the outage lasts a minute.
 */
@Slow
@FullRun.BeforeRelease
class ServiceRestartTest {
  private static final boolean IS_LONG = Lengths.areFull();
  private static final Duration TTL = ofSeconds(10);

  /**
   * A fault of etcd's leader.
   *
   * @param goal for how long an instance may be chosen after it has left. For a silent member, it
   *     is the time that a watch needs to leave it
   */
  private record LeaderFault(
      String name, Consumer<EtcdMember> begin, Consumer<EtcdMember> end, Duration goal) {}

  private static final LeaderFault KILLED =
      new LeaderFault("killed", EtcdMember::kill, EtcdMember::restart, ofSeconds(1));
  private static final LeaderFault FROZEN =
      new LeaderFault("frozen", EtcdMember::pause, EtcdMember::resume, ofMillis(2600));
  private static final LeaderFault ISOLATED =
      new LeaderFault("isolated", EtcdMember::isolate, EtcdMember::heal, ofSeconds(5));

  /** When a member without a fault has last reported a deletion. */
  private final Map<String, Long> leftAt = new ConcurrentHashMap<>();

  static Stream<EtcdBackend> etcds() {
    return EtcdBackend.processes().stream();
  }

  @Test
  void theExampleFailsNoRequest() throws Exception {
    ProgramResult result =
        JavaProgram.run(
            ofMinutes(5),
            List.of(),
            JavaProgram.arguments(RollingRestart.class, List.of(IS_LONG ? "60" : "1")));

    assertThat(result.output())
        .contains("orders-6 has taken its place")
        .containsPattern("gRPC: \\d{4,} requests, 0 failed")
        .containsPattern("Spring: \\d{4,} requests, 0 failed");
    assertThat(result.code()).isZero();
  }

  @ParameterizedTest
  @MethodSource("etcds")
  @Timeout(600)
  @Measured
  void noRequestFailsOnEtcd(EtcdBackend backend) throws Exception {
    try (EtcdCluster cluster = backend.cluster().members(3).partitionable().start();
        Deployment deployment = new Deployment(cluster.endpoints())) {
      restart(cluster, deployment, KILLED);
      restart(cluster, deployment, FROZEN);
      if (IS_LONG) {
        restart(cluster, deployment, ISOLATED);
        outlastAnOutage(cluster, deployment);
        crash(deployment);
      }

      deployment.loads().forEach(RequestLoad::close);
      System.out.println("[figure] " + backend + ": " + deployment.loads());
      assertThat(deployment.loads()).allMatch(load -> load.unanswered() == 0);
    }
  }

  private void restart(EtcdCluster cluster, Deployment deployment, LeaderFault fault)
      throws IOException {
    for (int round = 0; round < (IS_LONG ? 3 : 1); round++) {
      EtcdMember leader = cluster.awaitLeader();
      String instance = deployment.oldest().name();
      moveWatches(deployment.caller(), leader, cluster);
      try (Etcd witness = Etcd.builder().endpoints(cluster.followers().get(0).endpoint()).build()) {
        noteDeletions(witness, "orders", "gRPC");
        noteDeletions(witness, "web-orders", "Spring");

        fault.begin().accept(leader);
        deployment.restartOldest();
      }

      for (RequestLoad load : deployment.loads()) {
        new Figure(
                load.name() + " chose an instance that had left, leader " + fault.name(),
                fault.goal())
            .check(load.chosenAfter(leftAt.remove(load.name()), instance));
      }
      fault.end().accept(leader);
      cluster.awaitHealthy(ofMinutes(1));
    }
  }

  private void noteDeletions(Etcd witness, String service, String load) {
    witness
        .kv()
        .watch(
            KeyRange.prefix("services/" + service + "/"),
            batch -> {
              if (batch.events().stream().anyMatch(WatchEvent.Delete.class::isInstance)) {
                leftAt.put(load, System.nanoTime());
              }
            });
  }

  /** The worst case is a caller that watches at the member that fails. */
  private static void moveWatches(Etcd caller, EtcdMember member, EtcdCluster cluster) {
    AtomicLong sender = new AtomicLong();
    // It shares its stream with the other watches.
    Watch marker =
        caller
            .kv()
            .watch(KeyRange.key("marker"), batch -> sender.set(batch.header().memberId().value()));
    try (marker) {
      caller.connection().replaceEndpoints(List.of(member.endpoint()));
      await()
          .until(
              () -> {
                caller.kv().with(call -> call.idempotent(true)).put("marker", "");
                return sender.get() == member.id();
              });
    }
    caller.connection().replaceEndpoints(cluster.endpoints());
    await()
        .until(
            () ->
                caller.connection().endpoints().stream()
                        .filter(each -> each.state() == EndpointStatus.State.CONNECTED)
                        .count()
                    == 3);
  }

  private static void outlastAnOutage(EtcdCluster cluster, Deployment deployment)
      throws InterruptedException {
    cluster.members().forEach(EtcdMember::kill);
    Thread.sleep(ofMinutes(1).toMillis());
    cluster.members().forEach(EtcdMember::restart);
    cluster.awaitHealthy(ofMinutes(1));

    // for longer than a lease would last that nobody renews
    await()
        .during(TTL.plusSeconds(5))
        .until(() -> deployment.caller().kv().get(KeyRange.prefix("services/")).count() == 6);
  }

  /** Only the clients of etcd end, so that the servers can tell for how long they are chosen. */
  private static void crash(Deployment deployment) {
    OrdersInstance instance = deployment.oldest();
    long crashedAt = System.nanoTime();
    instance.grpcEtcd().close();
    instance.web().getBean(Etcd.class).close();

    for (RequestLoad load : deployment.loads()) {
      await()
          .until(
              () ->
                  load.chosenAfter(System.nanoTime() - ofSeconds(1).toNanos(), instance.name())
                      .isZero());
      new Figure(load.name() + " chose a crashed instance", TTL)
          .check(load.chosenAfter(crashedAt, instance.name()));
    }
  }
}
