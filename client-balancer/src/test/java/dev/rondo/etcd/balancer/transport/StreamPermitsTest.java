package dev.rondo.etcd.balancer.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.transport.CallAttempt.Kind;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamPermitsTest {
  private final StreamPermits permits = new StreamPermits(5); // 3 for probes, 2 for calls

  static CallAttempt attempt(Kind kind) {
    return new CallAttempt(
        new PickRequest(RequiredMember.ANY, 0, Set.of(), null, true), kind, null, null);
  }

  @Test
  void attemptsStartInTheOrderOfTheirArrival() {
    CallAttempt first = attempt(Kind.WRITE);
    CallAttempt second = attempt(Kind.READ);
    CallAttempt third = attempt(Kind.WRITE);
    CallAttempt fourth = attempt(Kind.WRITE);
    assertThat(permits.acquire(first)).isTrue();
    assertThat(permits.acquire(second)).isTrue();
    assertThat(permits.acquire(third)).isFalse();
    assertThat(permits.acquire(fourth)).isFalse();

    assertThat(permits.release(second)).isTrue();

    assertThat(permits.acquire(attempt(Kind.WRITE))).as("one that came later").isFalse();
    assertThat(permits.acquire(fourth)).isFalse();
    assertThat(permits.acquire(third)).isTrue();
  }

  @Test
  void anAbandonedAttemptDoesNotBlockTheNextInTheQueue() {
    CallAttempt first = attempt(Kind.WRITE);
    CallAttempt impatient = attempt(Kind.WRITE);
    CallAttempt next = attempt(Kind.WRITE);
    permits.acquire(attempt(Kind.WRITE));
    permits.acquire(first);
    permits.acquire(impatient);
    permits.acquire(next);

    assertThat(permits.release(impatient)).isFalse();
    assertThat(permits.release(first)).isTrue();

    assertThat(permits.acquire(next)).isTrue();
    assertThat(permits.areTaken(Kind.WRITE)).isTrue();
  }

  @ParameterizedTest(name = "{1} of {0}")
  @CsvSource({"1, 1", "5, 2", "8, 4", "20, 10", "100, 76", "1000, 976"})
  void reservesStreamsForProbesButGivesCallsHalfOfALowLimit(int limit, int calls) {
    StreamPermits limited = new StreamPermits(limit);

    long started = Stream.generate(() -> attempt(Kind.WRITE)).takeWhile(limited::acquire).count();

    assertThat(started).isEqualTo(calls);
  }
}
