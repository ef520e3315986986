package dev.rondo.etcd.balancer.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.FakeTime;
import java.time.Duration;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Tests the backoff between connection attempts, which is capped at half a second. */
class BackoffTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  @Property(tries = 200)
  void allowsAtMostThreeRetriesPerSecondAfterTheFirstTwoSeconds(@ForAll long seed) {
    Backoff backoff = backoff(seed);
    long[] tries = new long[40];
    for (int i = 1; i < tries.length; i++) {
      tries[i] = tries[i - 1] + backoff.next().toNanos();
    }

    for (int i = 0; i + 3 < tries.length; i++) {
      if (tries[i] >= 2 * SECOND) {
        assertThat(tries[i + 3] - tries[i]).isGreaterThan(SECOND);
      }
    }
  }

  @Property(tries = 200)
  void theFirstDelayIsAtMost20MillisecondsAndNoDelayExceedsHalfASecond(@ForAll long seed) {
    Backoff backoff = backoff(seed);

    assertThat(backoff.next().toNanos()).isBetween(1L, SECOND / 50);
    for (int i = 0; i < 100; i++) {
      assertThat(backoff.next().toNanos()).isLessThanOrEqualTo(SECOND / 2);
    }
    backoff.reset();
    assertThat(backoff.next().toNanos()).isLessThanOrEqualTo(SECOND / 50);
  }

  private static Backoff backoff(long seed) {
    var time = new FakeTime();
    return new Backoff(
        new ExecutorScheduler(time, time::nanoTime, new Random(seed)), Duration.ofMillis(500));
  }
}
