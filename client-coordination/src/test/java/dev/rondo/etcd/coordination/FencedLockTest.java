package dev.rondo.etcd.coordination;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the reentrant lock on simulated time, which limits these tests to a single thread. */
@SuppressWarnings("LockNotBeforeTry") // locks are left held on purpose
class FencedLockTest extends TwoProcesses {
  private final FencedLock lock = first.reentrantLock("a");

  @AfterEach
  void clearInterrupt() {
    var unused = Thread.interrupted();
  }

  @Test
  void nestedLocksShareOneKeyUntilTheLastUnlock() throws InterruptedException {
    lock.lock();
    lock.lockInterruptibly();
    assertThat(lock.tryLock()).isTrue();
    assertThat(lock.tryLock(0, SECONDS)).isTrue();

    for (int i = 0; i < 4; i++) {
      assertThat(keys())
          .map(key -> key.createRevision().value())
          .containsExactly(lock.held().token());
      lock.unlock();
    }

    assertThat(keys()).isEmpty();
    assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
  }

  @Test
  void aLostLockThrowsAtEachUseAndCanBeLockedAgain() {
    LeaseClient operator = LeaseClient.over(cluster.connect());
    lock.lock();
    lock.lock();
    long token = lock.held().token();

    operator.revoke(keys().get(0).lease());
    cluster.advance(MOMENT);

    List<ThrowingCallable> uses =
        List.of(
            lock::lock,
            lock::lockInterruptibly,
            lock::tryLock,
            () -> lock.tryLock(1, SECONDS),
            lock::held,
            lock::unlock,
            lock::unlock);
    assertThat(uses).map(FencedLockTest::code).containsOnly(Code.GUARD_FAILED);
    assertThat(lock.isLockedByCurrentThread()).isFalse();
    assertThat(lock.tryLock()).isTrue();
    assertThat(lock.held().token()).isGreaterThan(token);
  }

  @Test
  void lockKeepsWaitingThroughAnOutageThatEndsItsSession() {
    HeldLock other = second.lock("a").acquire(FOREVER);
    process.after(ofSeconds(1), () -> cluster.members().forEach(SimulatedMember::kill));
    process.after(ofMinutes(2), () -> cluster.members().forEach(SimulatedMember::heal));

    Duration took = cluster.time(lock::lock);

    assertThat(took).isGreaterThan(ofMinutes(2));
    assertThat(other.isHeld()).isFalse();
    assertThat(lock.held().confirm()).isTrue();
  }

  @Test
  void lockThrowsIfItsExplicitSessionIsClosed() {
    Session session = first.session(TTL);
    session.close();

    assertThat(code(first.with(session).reentrantLock("a")::lock)).isEqualTo(Code.CLOSED);
  }

  @Test
  void tryLockIsFalseForAHeldLockAndThrowsWithoutEtcd() throws InterruptedException {
    second.readLock("a").acquire(FOREVER);
    Duration start = cluster.now();
    assertThat(lock.tryLock()).isFalse();
    assertThat(lock.tryLock(30, SECONDS)).isFalse();
    assertThat(cluster.now().minus(start)).isBetween(ofSeconds(30), ofSeconds(30).plus(MOMENT));

    cutOffFirst();

    assertThat(code(lock::tryLock)).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(code(() -> lock.tryLock(1, DAYS))).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(lock.isLockedByCurrentThread()).isFalse();
  }

  @Test
  void tryLockStillTimesOutIfItsSessionEndsInAnOutage() {
    lock.lock();
    lock.unlock();
    cutOffFirst();

    Duration took =
        cluster.time(
            () ->
                assertThat(code(() -> lock.tryLock(1, SECONDS))).isEqualTo(Code.DEADLINE_EXCEEDED));

    assertThat(took).isCloseTo(kv.settings().timeout().plusSeconds(1), MOMENT);
  }

  @ParameterizedTest
  @ValueSource(longs = {Long.MIN_VALUE, 0, Long.MAX_VALUE})
  void tryLockAcceptsExtremeTimeouts(long days) throws InterruptedException {
    assertThat(lock.tryLock(days, DAYS)).isTrue();
  }

  @Test
  void anInterruptedThreadLocksAndUnlocksAndStaysInterrupted() {
    Thread.currentThread().interrupt();

    lock.lock();
    lock.unlock();
    assertThat(keys()).isEmpty();
    assertThat(lock.tryLock()).isTrue();

    assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
    assertThat(Thread.interrupted()).isFalse();
  }

  private List<KeyValue> keys() {
    return cluster.history().current().range("a/");
  }

  private static Code code(ThrowingCallable use) {
    return catchThrowableOfType(EtcdException.class, use).code();
  }
}
