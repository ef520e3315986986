package dev.rondo.etcd.balancer.health;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.health.TimedProbe.ProbeResult;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests each rule by which the latency of probes and reads marks a member as slow, or clears that
 * mark.
 */
class LatencyComparisonTest {
  private static final long ROUND = ofMillis(25).toNanos();
  private static final int REFUSED = -1;
  private static final int UNANSWERED = -2;

  private final MemberLatency a = new MemberLatency();
  private final MemberLatency b = new MemberLatency();
  private final MemberLatency c = new MemberLatency();
  private final List<MemberLatency> members = List.of(a, b, c);
  private Runnable inEachRound = () -> {};
  private long now;

  /**
   * Returns the durations of a member's successive probes, in milliseconds. The last duration also
   * applies to all further probes.
   */
  private static int[] takes(int... millis) {
    return millis;
  }

  /** Runs a comparison, and returns its number of rounds. */
  private int compare(int[]... times) {
    LatencyComparison comparison = new LatencyComparison(members);
    int round = 0;
    do {
      for (int i = 0; i < times.length; i++) {
        probe(members.get(i), times[i][Math.min(round, times[i].length - 1)]);
      }
      inEachRound.run();
      comparison.addRound();
      now += ROUND;
      round++;
    } while (comparison.judge(now));
    return round;
  }

  private void probe(MemberLatency member, int millis) {
    if (member.latestProbe().isInFlight()) {
      return;
    }
    TimedProbe probe = member.newProbe(now);
    if (millis == REFUSED) {
      probe.ended(now, ProbeResult.REFUSED);
    } else if (millis != UNANSWERED) {
      probe.ended(now + ofMillis(millis).toNanos(), ProbeResult.ANSWERED);
    }
  }

  private static void read(MemberLatency member, int count, int millis) {
    for (int i = 0; i < count; i++) {
      member.readCompleted(ofMillis(millis).toNanos());
    }
  }

  private List<MemberLatency> slow() {
    return members.stream().filter(MemberLatency::isSlow).toList();
  }

  @Test
  void equalMembersNeedOneRound() {
    assertThat(compare(takes(1), takes(1), takes(1))).isEqualTo(1);
    assertThat(slow()).isEmpty();
  }

  @Test
  void aMemberThatOftenStallsIsSlowAfterEightRounds() {
    assertThat(compare(takes(20, 1, 20, 1, 20), takes(1), takes(1))).isEqualTo(8);
    assertThat(a.slowBy()).contains(ofMillis(19));
  }

  @Test
  void aDistantMemberIsSlowAfterThirtyTwoRounds() {
    assertThat(compare(takes(5), takes(1), takes(1))).isEqualTo(32);
    assertThat(a.slowBy()).contains(ofMillis(4));
  }

  @Test
  void oneQuickProbeShowsThatAMemberIsNear() {
    compare(takes(5, 5, 5, 5, 5, 5, 5, 5, 5, 1, 5), takes(1), takes(1));

    assertThat(slow()).isEmpty();
  }

  @Test
  void quickReadsShowThatAMemberIsNear() {
    inEachRound = () -> read(a, 4, 1);

    assertThat(compare(takes(5), takes(1), takes(1))).isEqualTo(1);
    assertThat(slow()).isEmpty();
  }

  @Test
  void quickReadsCountUntilTheLastRound() {
    inEachRound = () -> read(a, now < 20 * ROUND ? 0 : 4, 1);

    compare(takes(5), takes(1), takes(1));

    assertThat(slow()).isEmpty();
  }

  @Test
  void quickReadsBeforeTheComparisonDoNotCount() {
    read(a, 4, 1);

    compare(takes(5), takes(1), takes(1));

    assertThat(slow()).containsExactly(a);
  }

  @Test
  void fastReadsOfOneMemberAreTheBaselineForTheOthers() {
    inEachRound = () -> read(b, 4, 1);

    compare(takes(5), takes(4), takes(4));

    assertThat(slow()).containsExactly(a);
  }

  @Test
  void aMemberNearTheLimitKeepsItsVerdict() {
    a.markSlow(ofMillis(5));

    compare(takes(15), takes(15), takes(10));

    assertThat(slow()).containsExactly(a);
  }

  @Test
  void busyMembersAreNotMarkedSlowAgainstAnIdleMemberWhoseLoadTheyCarry() {
    a.markSlow(ofMillis(50));

    compare(takes(1), takes(20), takes(20));

    assertThat(slow()).isEmpty();
  }

  @Test
  void oneNoisyProbeDoesNotHideARecovery() {
    a.markSlow(ofMillis(100));

    compare(takes(5, 1), takes(1), takes(1));

    assertThat(slow()).isEmpty();
  }

  @Test
  void aMemberThatRejectsProbesIsNeitherSlowNorTheBaseline() {
    compare(takes(1, REFUSED), takes(20), takes(20));

    assertThat(slow()).isEmpty();
  }

  @Test
  void aThrottledMemberIsNotTheBaselineForAnotherMember() {
    a.markSlow(ofMillis(100));
    b.markSlow(ofMillis(100));

    compare(takes(24, 1, 24), takes(5), takes(5));

    assertThat(slow()).containsExactly(a);
  }

  @Test
  void aProbeInFlightDoesNotLowerTheDelay() {
    compare(takes(300), takes(1), takes(1));

    compare(takes(UNANSWERED), takes(1), takes(1));

    assertThat(a.slowBy()).contains(ofMillis(299));
  }

  @Test
  void aFewVerySlowReadsTriggerAComparison() {
    read(b, 4, 1);
    read(a, 4, 5);
    assertThat(LatencyComparison.isSuggestedByReads(members)).isFalse();

    read(a, 4, 20);

    assertThat(LatencyComparison.isSuggestedByReads(members)).isTrue();
  }

  @Test
  void manySlightlySlowReadsTriggerAComparisonUnlessTheMemberIsAlreadyMarkedSlow() {
    read(b, 64, 1);
    read(a, 64, 5);
    assertThat(LatencyComparison.isSuggestedByReads(members)).isTrue();

    a.markSlow(ofMillis(4));

    assertThat(LatencyComparison.isSuggestedByReads(members)).isFalse();
  }

  @Test
  void readsDuringAComparisonDoNotStartTheNext() {
    inEachRound = () -> List.of(a, b).forEach(member -> read(member, 4, member == a ? 20 : 1));

    compare(takes(1), takes(1), takes(1));

    assertThat(LatencyComparison.isSuggestedByReads(members)).isFalse();
  }
}
