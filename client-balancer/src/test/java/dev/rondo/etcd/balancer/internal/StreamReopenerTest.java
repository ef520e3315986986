package dev.rondo.etcd.balancer.internal;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.testing.FakeTime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class StreamReopenerTest {
  private static final MemberKey A = MemberKey.unidentified(Endpoint.parse("http://a:2379"));
  private static final MemberKey B = MemberKey.unidentified(Endpoint.parse("http://b:2379"));

  private final FakeTime time = new FakeTime();
  private final StreamReopener reopener =
      new StreamReopener(
          new TaskLoop(new ExecutorScheduler(time, time::nanoTime, () -> 0), () -> {}));

  /** Fails a stream, and returns how long it takes until the next one is opened. */
  private Duration delay(StreamReopener of) {
    Duration start = time.elapsed();
    var opened = new AtomicReference<Duration>();
    of.afterBackoff(() -> opened.set(time.elapsed()));
    time.advance(ofSeconds(1));
    return opened.get().minus(start);
  }

  @Test
  void avoidsEndpointsUntilOneOfThemFailsAgain() {
    reopener.avoid(A);
    reopener.avoid(B);
    assertThat(reopener.avoided()).containsOnly(A, B);

    reopener.avoid(A);

    assertThat(reopener.avoided()).containsOnly(A);
  }

  @Test
  void backoffGrowsWithConsecutiveFailuresAndResetsAfterAQuietPeriod() {
    assertThat(delay(reopener)).isEqualTo(ofMillis(20));
    assertThat(delay(reopener)).isEqualTo(ofMillis(40));

    time.advance(ofSeconds(10));

    assertThat(delay(reopener)).isEqualTo(ofMillis(20));
  }

  @Test
  void withOwnBackoffSharesTheAvoidedEndpointsButNotTheDelay() {
    var other = reopener.withOwnBackoff();

    reopener.avoid(A);
    delay(reopener);

    assertThat(other.avoided()).containsOnly(A);
    assertThat(delay(other)).isEqualTo(ofMillis(20));
  }

  @Test
  void reopensOnceForFailuresDuringABackoffAndNotAfterACancel() {
    var opened = new AtomicInteger();

    reopener.afterBackoff(opened::incrementAndGet);
    reopener.afterBackoff(opened::incrementAndGet);
    time.advance(ofSeconds(1));
    reopener.afterBackoff(opened::incrementAndGet);
    reopener.cancel();
    time.advance(ofSeconds(1));

    assertThat(opened).hasValue(1);
  }
}
