package dev.rondo.etcd.integration.coordination;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.coordination.FencedLock;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.integration.SharedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests what the reentrant lock promises to several threads. */
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SharedCluster#ofThree")
@SuppressWarnings("LockNotBeforeTry") // locks are left held on purpose
class FencedLockThreadsTest {
  private static final KeyRange KEYS = KeyRange.prefix("fenced/");

  @Parameter SharedCluster given;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private Etcd etcd;
  private FencedLock lock;
  private FencedLock rival;

  @BeforeEach
  void connect() {
    etcd = Etcd.builder().endpoints(given.cluster().endpoints()).build();
    lock = etcd.coordination().reentrantLock("fenced");
    rival = etcd.coordination().reentrantLock("fenced");
  }

  @AfterEach
  void close() {
    threads.shutdownNow();
    etcd.kv().delete(KEYS);
    etcd.close();
  }

  @Test
  void threadsHoldTheLockOneAtATimeWithIncreasingFencingTokens() throws Exception {
    List<Long> tokens = new ArrayList<>();
    List<Future<?>> turns = new ArrayList<>();

    for (int i = 0; i < 12; i++) {
      FencedLock own = i % 2 == 0 ? lock : rival;
      turns.add(
          threads.submit(
              () -> {
                own.lock();
                try {
                  int before = tokens.size();
                  assertThat(own.held().confirm()).isTrue();
                  assertThat(tokens).hasSize(before);
                  tokens.add(own.held().token());
                } finally {
                  own.unlock();
                }
              }));
    }
    for (Future<?> turn : turns) {
      turn.get();
    }

    assertThat(tokens).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void tryLockWithAShortTimeoutFailsOnlyWhileTheLockIsHeld() throws InterruptedException {
    assertThat(rival.tryLock(1, MILLISECONDS)).isTrue();
    assertThat(lock.tryLock(20, MILLISECONDS)).isFalse();

    rival.unlock();

    assertThat(lock.tryLock()).isTrue();
  }

  @Test
  void anotherThreadCannotUnlock() {
    lock.lock();

    assertThatThrownBy(threads.submit(lock::unlock)::get)
        .hasCauseInstanceOf(IllegalMonitorStateException.class);
    assertThat(lock.held().confirm()).isTrue();
  }

  @Test
  void aLostLockExcludesOtherThreadsUntilItIsUnlocked() throws Exception {
    lock.lock();
    HeldLock held = lock.held();

    etcd.leases().revoke(awaitKeys(1).get(0).lease());
    await().until(() -> !held.isHeld());

    assertThat(threads.submit(() -> lock.tryLock()).get()).isFalse();
    assertThatThrownBy(lock::unlock).hasMessageContaining("no longer held");
    assertThat(threads.submit(() -> lock.tryLock()).get()).isTrue();
  }

  @Test
  void anInterruptedLockCallKeepsItsQueuePositionAndTheInterruptStatus() throws Exception {
    rival.lock();
    Future<Long> token =
        threads.submit(
            () -> {
              lock.lock();
              assertThat(Thread.interrupted()).isTrue();
              return lock.held().token();
            });
    List<KeyValue> queue = awaitKeys(2);

    threads.shutdownNow();
    rival.unlock();

    assertThat(queue).map(key -> key.createRevision().value()).contains(token.get());
  }

  @Test
  void anInterruptAbortsLockInterruptiblyAndTimedTryLockAndIsCleared() throws Exception {
    rival.lock();
    FencedLock third = etcd.coordination().reentrantLock("fenced");
    Future<?> unlimited = threads.submit(() -> assertInterrupted(lock::lockInterruptibly));
    Future<?> limited = threads.submit(() -> assertInterrupted(() -> third.tryLock(1, HOURS)));
    awaitKeys(3);

    threads.shutdownNow();

    unlimited.get();
    limited.get();
    awaitKeys(1);
    rival.unlock();
    assertThat(lock.tryLock()).isTrue();
  }

  @Test
  void closingTheClientEndsTheWait() {
    rival.lock();
    Future<?> waiting;

    try (Etcd other = Etcd.builder().endpoints(given.cluster().endpoints()).build()) {
      waiting = threads.submit(other.coordination().reentrantLock("fenced")::lock);
      awaitKeys(2);
    }

    assertThatThrownBy(waiting::get).cause().hasFieldOrPropertyWithValue("code", Code.CLOSED);
  }

  private static void assertInterrupted(ThrowingCallable wait) {
    assertThatThrownBy(wait).isInstanceOf(InterruptedException.class);
    assertThat(Thread.interrupted()).isFalse();
  }

  private List<KeyValue> awaitKeys(int count) {
    return await().until(() -> etcd.kv().get(KEYS).kvs(), keys -> keys.size() == count);
  }
}
