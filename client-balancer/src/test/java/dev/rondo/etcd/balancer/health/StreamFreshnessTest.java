package dev.rondo.etcd.balancer.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * In these tests, the cluster's revision increases by one every millisecond, so a revision equals
 * the time of its change.
 */
class StreamFreshnessTest {
  private static final long QUIET_WATCH = 1; // the next revision of a watch that gets no events

  private final StreamFreshness freshness = new StreamFreshness();

  private static long at(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private void heartbeats(long... millis) {
    for (long each : millis) {
      freshness.revisionShown(at(each), each);
      freshness.tick(OptionalLong.of(at(each)), each, at(each));
    }
  }

  @BeforeEach
  void beginQuietly() {
    heartbeats(1_000);
  }

  @Test
  void aHeartbeatDoesNotCountWhileAMessageArrives() {
    freshness.eventsReceived(0, at(1_850));

    heartbeats(2_000);

    assertThat(freshness.currentAt(QUIET_WATCH)).hasValue(at(1_000));
  }

  @Test
  void timelyEventsCountForAllWatches() {
    freshness.eventsReceived(1_900, at(1_950));
    heartbeats(2_000);

    freshness.eventsReceived(2_900, at(2_950));
    heartbeats(3_000);

    assertThat(freshness.currentAt(QUIET_WATCH)).hasValue(at(2_000));
  }

  @Test
  void lateEventsInvalidateTheHeartbeatsThatOvertookThem() {
    heartbeats(2_000, 3_000, 4_000);

    freshness.eventsReceived(2_500, at(4_100));

    assertThat(freshness.currentAt(QUIET_WATCH)).hasValue(at(2_000));
  }

  @Test
  void inABacklogEventsCountOnlyForTheirOwnWatch() {
    heartbeats(2_000, 3_000, 4_000);
    freshness.eventsReceived(1_500, at(4_100));

    freshness.eventsReceived(4_050, at(4_150));
    heartbeats(4_200);

    assertThat(freshness.currentAt(1_501)).hasValue(at(1_000));
    assertThat(freshness.currentAt(4_051)).hasValue(at(4_000));
  }

  @Test
  void onlyALongIdlePeriodEndsABacklog() {
    heartbeats(2_000, 3_000);
    freshness.eventsReceived(1_500, at(3_100));

    heartbeats(3_200, 3_500);
    assertThat(freshness.currentAt(QUIET_WATCH)).hasValue(at(1_000));

    heartbeats(3_700);
    assertThat(freshness.currentAt(QUIET_WATCH)).hasValue(at(3_700));
  }

  /**
   * Runs ticks while the link is saturated, so that no confirmation later than {@code confirmedAt}
   * arrives.
   */
  private void burst(long confirmedAt, long from, long until) {
    for (long now = from; now <= until; now += 50) {
      freshness.networkIsBusy(OptionalLong.of(at(confirmedAt)), at(now));
      freshness.tick(OptionalLong.of(at(confirmedAt)), confirmedAt, at(now));
    }
  }

  @Test
  void onASaturatedLinkAHeartbeatCountsHalfASecondLater() {
    burst(2_000, 2_000, 2_500);
    assertThat(freshness.currentAt(QUIET_WATCH)).hasValue(at(1_000));

    burst(2_000, 2_550, 2_550);
    assertThat(freshness.currentAt(QUIET_WATCH)).hasValue(at(2_000));
  }

  @Test
  void onASaturatedLinkEachConfirmationWaitsHalfASecond() {
    burst(2_000, 2_000, 2_450);
    burst(2_400, 2_500, 3_100);
    assertThat(freshness.currentAt(QUIET_WATCH)).hasValue(at(2_000));

    burst(2_400, 3_150, 3_150);
    assertThat(freshness.currentAt(QUIET_WATCH)).hasValue(at(2_400));
  }

  @Test
  void afterAStallTheIdlePeriodIsMeasuredFromTheFirstHeartbeat() {
    heartbeats(9_000, 9_200);
    assertThat(freshness.currentAt(QUIET_WATCH)).hasValue(at(1_000));

    heartbeats(9_250);
    assertThat(freshness.currentAt(QUIET_WATCH)).hasValue(at(9_250));
  }

  @Test
  void afterAStallAHeartbeatCountsOnceTheLinkIsIdle() {
    burst(9_000, 9_000, 12_000);
    assertThat(freshness.currentAt(QUIET_WATCH)).hasValue(at(1_000));

    freshness.tick(OptionalLong.of(at(9_000)), 9_000, at(12_250));
    assertThat(freshness.currentAt(QUIET_WATCH)).hasValue(at(9_000));
  }

  @Test
  void afterAStallALaterHeartbeatCountsEvenIfTheLinkStaysSaturated() {
    burst(9_000, 9_000, 12_000);

    burst(10_000, 12_050, 12_250);

    assertThat(freshness.currentAt(QUIET_WATCH)).hasValue(at(10_000));
  }

  @Test
  void requestsTheRevisionMissingFromAHeartbeatOnlyIfTheStreamIsBusy() {
    OptionalLong first = OptionalLong.of(at(2_000));
    freshness.tick(first, 1_000, at(2_000));
    assertThat(freshness.wantsRevision(first)).isFalse();

    OptionalLong second = OptionalLong.of(at(3_000));
    freshness.eventsReceived(2_900, at(2_950));
    freshness.tick(second, 2_900, at(3_000));
    assertThat(freshness.wantsRevision(second)).isTrue();
    assertThat(freshness.wantsRevision(second)).isFalse();
  }
}
