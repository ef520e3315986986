package dev.rondo.etcd.balancer.member;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.testing.FakeTime;
import java.time.Duration;
import java.time.Instant;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the time of a watch heartbeat is rounded, also if the wall clock is wrong. */
class HeartbeatSlotsTest {
  private static final long SECOND = ofSeconds(1).toNanos();

  private final FakeTime time = new FakeTime();
  private final SplittableRandom random = new SplittableRandom(1);
  private Duration clockError = Duration.ZERO;
  private final Scheduler scheduler =
      new ExecutorScheduler(time, time::nanoTime, random) {
        @Override
        public Instant now() {
          return super.now().plus(clockError);
        }
      };

  /** Waits for the heartbeat that follows one that was sent now, and returns the gap. */
  private Duration nextHeartbeat(HeartbeatSlots slots, long interval) {
    long previous = time.nanoTime();
    Duration gap = ofNanos(slots.align(previous + interval, previous) - previous);
    time.advance(gap);
    slots.heartbeatSent();
    return gap;
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 999, 1_000, 1_050, 1_500, 60_000})
  void aJumpingWallClockNeverLengthensTheGapBetweenTwoHeartbeats(int millis) {
    Duration interval = ofMillis(millis);
    var slots = new HeartbeatSlots(scheduler, interval.toNanos());

    for (int i = 0; i < 10_000; i++) {
      clockError = ofNanos(random.nextLong()); // up to 292 years, in either direction
      assertThat(nextHeartbeat(slots, interval.toNanos())).isBetween(ofNanos(1), interval);
    }
  }

  @Test
  void anImpreciseWallClockCostsAlmostNoHeartbeats() {
    var slots = new HeartbeatSlots(scheduler, SECOND);
    long start = time.nanoTime();

    for (int i = 0; i < 1_000; i++) {
      clockError = ofMillis(random.nextInt(3));
      nextHeartbeat(slots, SECOND);
    }

    assertThat(scheduler.since(start)).isGreaterThan(ofSeconds(999));
  }

  @Test
  void aLateTimerDoesNotShiftTheFollowingHeartbeats() {
    var slots = new HeartbeatSlots(scheduler, SECOND);
    time.advance(ofMillis(30));

    nextHeartbeat(slots, SECOND);

    assertThat(scheduler.now()).isEqualTo(Instant.EPOCH.plusSeconds(1));
  }

  @Test
  void theRepetitionOfAFailedHeartbeatIsNotBroughtForward() {
    var slots = new HeartbeatSlots(scheduler, 30 * SECOND);
    long failed = time.nanoTime();
    slots.heartbeatSent();

    assertThat(slots.align(failed + SECOND, failed)).isEqualTo(failed + SECOND);
  }

  @Test
  void afterACallTheHeartbeatWaitsForTheNextSlot() {
    var slots = new HeartbeatSlots(scheduler, SECOND);
    long previous = time.nanoTime();

    long next = slots.align(previous + ofMillis(1_330).toNanos(), previous);

    assertThat(ofNanos(next - previous)).isEqualTo(ofMillis(1_400));
  }
}
