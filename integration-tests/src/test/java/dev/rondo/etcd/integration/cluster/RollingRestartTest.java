package dev.rondo.etcd.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.BackgroundLoad;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Restarts all members one after the other, and replaces the endpoint list, under load. */
@FullRun.Scenarios
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
@Timeout(180)
class RollingRestartTest {
  private static final int CALLERS = 8;
  private static final int ROUNDS = Lengths.of(1, 5);

  @Parameter EtcdBackend backend;

  /** The time in which the connection to one member was lost. */
  private record Cut(EtcdMember member, long from, long to) {}

  private static void awaitConnected(Connection connection) {
    await().until(() -> AllConnected.of(connection));
  }

  /** How a member ends, with a pick policy under which only writes in flight are lost. */
  enum Restart {
    /**
     * A leader transfers its leadership first, so other members forward no writes to it after its
     * end.
     */
    STOPPED(PickPolicy.ROUND_ROBIN),
    /**
     * With another policy, the other members would forward writes to the dead leader until they
     * notice.
     */
    KILLED(PickPolicy.LEADER_FIRST);

    private final PickPolicy policy;

    Restart(PickPolicy policy) {
      this.policy = policy;
    }
  }

  @ParameterizedTest(name = "{0}")
  @EnumSource
  void noReadFailsAndOnlyWritesOnACutConnectionEndAsUnknown(Restart kind) {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Connection connection =
            Connection.builder().endpoints(cluster.endpoints()).policy(kind.policy).build()) {
      awaitConnected(connection);
      List<Cut> cuts = new ArrayList<>();
      List<BackgroundLoad.LoadCall> loadCalls;
      try (BackgroundLoad load =
          BackgroundLoad.start(KvClient.over(connection), "rolling/", CALLERS, CALLERS)) {
        await().until(() -> load.successes() > 1_000);
        for (int i = 0; i < 3 * ROUNDS; i++) {
          cuts.add(restart(cluster.member(i % 3), kind));
        }
        loadCalls = load.stop();
        BackgroundLoad.assertNoReadFailed(loadCalls);
        load.assertAppliedAtMostOnce(loadCalls);
      }

      List<BackgroundLoad.LoadCall> unknown = BackgroundLoad.unknownWrites(loadCalls);
      System.out.printf(
          "[figure] %s, rolling restart, %s: %d of %d writes unknown%n",
          backend,
          kind,
          unknown.size(),
          loadCalls.stream().filter(loadCall -> !loadCall.isRead()).count());
      assertThat(unknown).allSatisfy(call -> assertThat(cuts).anyMatch(cut -> isOf(call, cut)));
    }
  }

  private static Cut restart(EtcdMember member, Restart kind) {
    long from = System.nanoTime();
    switch (kind) {
      case STOPPED -> member.stop();
      case KILLED -> member.kill();
    }
    long to = System.nanoTime();
    member.restart();
    await().pollInterval(Duration.ofMillis(20)).until(member::isServing);
    return new Cut(member, from, to);
  }

  /** Returns whether the call was in flight when the member ended. */
  private static boolean isOf(BackgroundLoad.LoadCall loadCall, Cut cut) {
    return loadCall.start() <= cut.to && loadCall.end() >= cut.from;
  }

  @Test
  void endpointsAreExchangedWithoutAFailedCall() {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Connection connection =
            Connection.builder().endpoints(cluster.endpoints().subList(0, 1)).build()) {
      awaitConnected(connection);
      List<BackgroundLoad.LoadCall> loadCalls;
      try (BackgroundLoad load =
          BackgroundLoad.start(KvClient.over(connection), "swap/", CALLERS, CALLERS)) {
        await().until(() -> load.successes() > 1_000);
        for (int i = 0; i < Lengths.of(20, 200); i++) {
          connection.replaceEndpoints(swapped(cluster.endpoints(), i));
          long before = load.successes();
          await().until(() -> load.successes() > before + 100);
        }
        loadCalls = load.stop();
      }

      assertThat(loadCalls).filteredOn(loadCall -> !loadCall.hasSucceeded()).isEmpty();
    }
  }

  /** Returns an endpoint list that shares no, one or two endpoints with the previous list. */
  private static List<String> swapped(List<String> all, int round) {
    List<String> some = new ArrayList<>();
    some.add(all.get((round + 1) % 3));
    if (round % 3 == 1) {
      some.add(all.get(round % 3));
    }
    return some.stream().distinct().toList();
  }
}
