package dev.rondo.etcd.coordination;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests on simulated time that {@code tryAcquire} distinguishes a lock that is already held from a
 * cluster that is unreachable.
 */
class TryAcquireTest extends TwoProcesses {
  private static final Duration CALL_TIMEOUT = ofSeconds(1);

  private final Lock lock = first.with(call -> call.timeout(CALL_TIMEOUT)).lock("a");

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aFreeLockIsAcquiredHoweverShortTheWait(int millis) {
    assertThat(List.of(lock, first.readLock("b"), first.semaphore("c", 2)))
        .allMatch(free -> free.tryAcquire(ofMillis(millis)).isPresent());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 42_000})
  void returnsEmptyForAHeldLockAfterTheWaitAndLeavesNoKey(int millis) {
    second.lock("a").acquire(FOREVER);
    Duration wait = ofMillis(millis);

    Duration took = cluster.time(() -> assertThat(lock.tryAcquire(wait)).isEmpty());

    assertThat(took).isBetween(wait, wait.plus(MOMENT));
    assertThat(cluster.history().current().range("a/")).hasSize(1);
  }

  @Test
  void aLockIsAcquiredWhenItIsReleasedLongAfterTheTimeoutOfACall() {
    HeldLock other = second.lock("a").acquire(FOREVER);
    var attempt = lock.tryAcquireAsync(FOREVER);
    cluster.advance(ofMinutes(1));

    other.close();

    assertThat(cluster.runUntil("it ends", attempt::isDone)).isLessThan(MOMENT);
    assertThat(attempt.join()).isPresent();
  }

  @Test
  void anEarlierWaiterTimingOutDoesNotChangeTheNextWaitersDeadline() {
    second.lock("a").acquire(FOREVER);
    var earlier = second.lock("a").tryAcquireAsync(ofSeconds(3));
    cluster.advance(MOMENT);

    Duration took = cluster.time(() -> assertThat(lock.tryAcquire(ofSeconds(7))).isEmpty());

    assertThat(earlier.join()).isEmpty();
    assertThat(took).isBetween(ofSeconds(7), ofSeconds(7).plus(MOMENT));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void throwsAfterTheCallTimeoutIfEtcdIsUnreachable(boolean hasSession) {
    if (hasSession) {
      lock.acquire(FOREVER).close();
    }

    cutOffFirst();

    assertTimesOut(CALL_TIMEOUT, lock::tryAcquire);
    assertTimesOut(CALL_TIMEOUT, () -> lock.tryAcquire(FOREVER));
  }

  @Test
  void throwsIfEtcdBecomesUnreachableDuringTheWait() {
    second.lock("a").acquire(FOREVER);

    process.after(ofMillis(1_990), this::cutOffFirst);

    assertTimesOut(ofSeconds(2).plus(CALL_TIMEOUT), () -> lock.tryAcquire(ofSeconds(2)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aKeyWrittenAfterItsAttemptTimedOutIsDeletedPromptly(boolean isExactlyOnce) {
    Lock hasty = first.with(call -> call.timeout(MOMENT).exactlyOnce(isExactlyOnce)).lock("a");
    hasty.acquire(FOREVER).close();
    Duration disk = MOMENT.multipliedBy(3);
    cluster.members().forEach(member -> member.slowDisk(disk));

    assertTimesOut(MOMENT, hasty::tryAcquire);

    cluster.runUntil("the key is put", () -> !cluster.history().current().range("a/").isEmpty());
    assertThat(cluster.runUntil("it goes", () -> cluster.history().current().range("a/").isEmpty()))
        .isLessThan(disk.multipliedBy(2));
  }

  @Test
  void aNegativeWaitIsRefused() {
    assertThatThrownBy(() -> lock.tryAcquire(ofSeconds(-1)))
        .hasMessage("wait must be between 0 s and 365 days, but was -1 s");
  }

  private void assertTimesOut(Duration after, ThrowingCallable attempt) {
    Duration start = cluster.now();
    EtcdException failure = catchThrowableOfType(EtcdException.class, attempt);

    assertThat(failure).hasMessageNotContaining("others hold");
    assertThat(failure.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(cluster.now().minus(start)).isBetween(after, after.plus(MOMENT));
  }
}
