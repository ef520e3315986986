package dev.rondo.etcd.integration.lease;

import static dev.rondo.etcd.integration.rig.ClusterTrait.PARTITIONABLE;
import static dev.rondo.etcd.testing.fault.Fault.CUT_OFF;
import static dev.rondo.etcd.testing.fault.Fault.FROZEN;
import static dev.rondo.etcd.testing.fault.Fault.ISOLATED;
import static dev.rondo.etcd.testing.fault.Fault.KILLED;
import static dev.rondo.etcd.testing.fault.MemberRole.FOLLOWER;
import static dev.rondo.etcd.testing.fault.MemberRole.LEADER;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.lease.LeaseLoss;
import dev.rondo.etcd.lease.LeaseState;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.fault.Fault;
import dev.rondo.etcd.testing.fault.MemberRole;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Keeps very many leases while one member fails. */
@FullRun.Scenarios
@WithFaultRig
@Timeout(300)
class LeaseSurvivalTest {
  private static final Duration SHORT = ofSeconds(5);
  private static final Duration LONG = ofSeconds(30);
  private static final int SHORT_LEASES = Lengths.of(100, 1_000);
  private static final int LONG_LEASES = Lengths.of(300, 5_000);
  private static final int AT_A_TIME = 100;
  private static final Duration FAULT = Lengths.of(ofSeconds(6), ofSeconds(10));

  @Parameter @AutoClose FaultRig rig;

  /**
   * Returns all faults, or in a brief run only a fault of a follower: see {@link
   * #mayRevokeFalsely}.
   */
  static Stream<Arguments> faults() {
    return Lengths.areFull()
        ? Stream.of(FROZEN, KILLED, ISOLATED, CUT_OFF)
            .flatMap(
                fault -> Arrays.stream(MemberRole.values()).map(role -> Arguments.of(fault, role)))
        : Stream.of(Arguments.of(FROZEN, FOLLOWER));
  }

  /**
   * Returns whether etcd may revoke leases that have been renewed. A leader that was frozen may
   * revoke those that have expired by its own clock, before it learns that it is no longer the
   * leader (https://github.com/etcd-io/etcd/issues/15247). Since 3.4.31 and 3.5.13 it asks the
   * other members first, but not if its Raft timer has already ticked again.
   */
  private static boolean mayRevokeFalsely(Fault fault, MemberRole role) {
    return fault == FROZEN && role == LEADER;
  }

  @ParameterizedTest(name = "{0}, {1}")
  @MethodSource("faults")
  void leasesSurviveAMemberFaultUnlessEtcdWronglyRevokesThem(Fault fault, MemberRole role) {
    var sent = RequestCounter.ofMessages(LeaseKeepAliveRequest.class::isInstance);
    var cluster = rig.start(PARTITIONABLE);
    var leases =
        rig.connect(builder -> builder.grpc(GrpcTuning.builder().interceptor(sent).build()))
            .leases();
    var lost = new ConcurrentLinkedQueue<KeptLease>();
    var unconfirmed = new ConcurrentLinkedQueue<KeptLease>();
    var kept = new ArrayList<>(keep(leases, SHORT_LEASES, SHORT));
    kept.addAll(keep(leases, LONG_LEASES, LONG));
    for (var lease : kept) {
      lease.onStateChange(
          status -> {
            if (status.state() == LeaseState.LOST) {
              lost.add(lease);
            } else if (status.state() == LeaseState.EXPIRED_UNCONFIRMED) {
              unconfirmed.add(lease);
            }
          });
    }
    long before = sent.count();
    var start = System.nanoTime();

    rig.during(fault, List.of(role.in(cluster)), () -> Sleep.of(FAULT));
    Sleep.of(SHORT);
    var seconds = (System.nanoTime() - start) / 1e9;
    var renewals = sent.count() - before;

    var regular = seconds / 0.3 * (SHORT_LEASES / 5.0 + LONG_LEASES / 30.0);
    // Renewals go to the leader. Those that it leaves unanswered may go to both other members.
    int repeated = role == LEADER ? 2 * SHORT_LEASES : 0;
    System.out.printf(
        "[figure] %s, %s %s for %d s, %d leases of 5 s and %d of 30 s: %d renewals sent in %.1f s"
            + " (the usual pace is %.0f), %d lost, %d unconfirmed for a"
            + " time%n",
        rig,
        role,
        fault,
        FAULT.toSeconds(),
        SHORT_LEASES,
        LONG_LEASES,
        renewals,
        seconds,
        regular,
        lost.size(),
        unconfirmed.size());
    if (mayRevokeFalsely(fault, role)) {
      assertThat(lost)
          .as("leases that were lost although the client had renewed them in time")
          .allMatch(lease -> lease.whenLost().join().reason() == LeaseLoss.Reason.REVOKED);
    } else {
      assertThat(lost).isEmpty();
    }
    assertThat(renewals).isLessThanOrEqualTo((long) regular + repeated);
    await().until(() -> kept.stream().allMatch(lease -> isSettled(lease.status().state())));
    // If etcd revokes leases falsely, the client must report exactly these as lost.
    assertThat(leases.list())
        .containsExactlyInAnyOrderElementsOf(
            mayRevokeFalsely(fault, role) ? alive(kept) : ids(kept));
    kept.forEach(KeptLease::release);
  }

  private static boolean isSettled(LeaseState state) {
    return state == LeaseState.ACTIVE || state == LeaseState.LOST;
  }

  private static List<LeaseId> alive(List<KeptLease> kept) {
    return ids(kept.stream().filter(lease -> lease.status().state() == LeaseState.ACTIVE).toList());
  }

  private static List<LeaseId> ids(List<KeptLease> kept) {
    return kept.stream().map(KeptLease::id).toList();
  }

  /** Grants a hundred leases at a time, for the reason given in {@link LeaseScaleTest}. */
  private static List<KeptLease> keep(LeaseClient leases, int count, Duration ttl) {
    var kept = new ArrayList<KeptLease>();
    for (var i = 0; i < count; i += AT_A_TIME) {
      var some = IntStream.range(0, AT_A_TIME).mapToObj(j -> leases.async().keep(ttl)).toList();
      some.stream().map(CompletableFuture::join).forEach(kept::add);
    }
    return kept;
  }
}
