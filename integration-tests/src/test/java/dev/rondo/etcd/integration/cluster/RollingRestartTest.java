package dev.rondo.etcd.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.rig.BackgroundLoad;
import dev.rondo.etcd.integration.rig.BackgroundLoad.LoadCall;
import dev.rondo.etcd.integration.rig.CallerMix;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.Fault;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restarts all members one after the other, and replaces the endpoint list, under load. */
@FullRun.Scenarios
@WithFaultRig
@Timeout(180)
class RollingRestartTest {
  private static final CallerMix CALLERS = CallerMix.of(8, 8);
  private static final int ROUNDS = Lengths.of(1, 5);

  @Parameter
  @AutoClose("reset")
  FaultRig rig;

  /** The time in which the connection to one member was lost. */
  private record Cut(long from, long to) {}

  /**
   * Each fault has a policy under which only writes in flight are lost. A leader that stops hands
   * over first. To one that is killed, the others would forward writes until they notice.
   */
  @ParameterizedTest
  @CsvSource({"STOPPED, ROUND_ROBIN", "KILLED, LEADER_FIRST"})
  void noReadFailsAndOnlyWritesOnABrokenConnectionHaveAnUnknownOutcome(
      Fault fault, PickPolicy policy) {
    EtcdCluster cluster = rig.start();
    BackgroundLoad load = rig.load(rig.connect(policy).kv(), CALLERS);
    load.awaitProgress();

    List<Cut> cuts = new ArrayList<>();
    for (int i = 0; i < 3 * ROUNDS; i++) {
      EtcdMember member = cluster.member(i % 3);
      long from = System.nanoTime();
      rig.during(fault, List.of(member), () -> cuts.add(new Cut(from, System.nanoTime())));
      member.awaitApplied();
    }

    List<LoadCall> calls = load.stop();
    BackgroundLoad.assertNoReadFailed(calls);
    load.assertAppliedAtMostOnce(calls);
    assertThat(BackgroundLoad.unknownWrites(calls))
        .allSatisfy(call -> assertThat(cuts).anyMatch(cut -> isOf(call, cut)));
  }

  /** Returns whether the call was in flight when the member ended. */
  private static boolean isOf(BackgroundLoad.LoadCall loadCall, Cut cut) {
    return loadCall.start() <= cut.to && loadCall.end() >= cut.from;
  }

  @Test
  void endpointsAreExchangedWithoutAFailedCall() {
    EtcdCluster cluster = rig.start();
    Etcd client = rig.connect(cluster.member(0));
    BackgroundLoad load = rig.load(client.kv(), CALLERS);
    load.awaitProgress();

    for (int i = 0; i < Lengths.of(20, 200); i++) {
      client.connection().replaceEndpoints(swapped(cluster.endpoints(), i));
      long before = load.successes();
      await().until(() -> load.successes() > before + 100);
    }

    assertThat(load.stop()).allMatch(LoadCall::hasSucceeded);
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
