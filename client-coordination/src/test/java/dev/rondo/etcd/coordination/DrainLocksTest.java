package dev.rondo.etcd.coordination;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.simulation.ApplicationThread;
import dev.rondo.etcd.testing.CapturedLog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link CoordinationClient#drainLocks} on simulated time. */
class DrainLocksTest extends TwoProcesses {
  private static final Duration WORK = ofSeconds(15); // longer than the TTL

  @RegisterExtension final CapturedLog log = new CapturedLog();

  private final Executor threads = ApplicationThread.executor(cluster.loop(), process);

  @ParameterizedTest
  @ValueSource(strings = {"lock", "read lock", "semaphore"})
  void waitsUntilAnotherThreadHasReleased(String kind) {
    CoordinationClient shop = CoordinationClient.over(connection).namespace("shop/");
    Lock lock =
        switch (kind) {
          case "lock" -> shop.lock("a");
          case "read lock" -> shop.readLock("a");
          default -> shop.semaphore("a", 2);
        };
    HeldLock held =
        cluster.await(CompletableFuture.supplyAsync(() -> lock.acquire(FOREVER), threads));
    first.lock("own").acquire(FOREVER);

    assertThatDrainingEndsWithTheReleaseOf(held);
  }

  @Test
  void waitsForALockThatTheCallerAcquiredAsynchronously() {
    assertThatDrainingEndsWithTheReleaseOf(acquireAsync("a"));
  }

  @Test
  void anEarlierInterruptDoesNotEndTheWait() {
    HeldLock held = acquireAsync("a");
    Thread.currentThread().interrupt();
    try {
      assertThatDrainingEndsWithTheReleaseOf(held);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void anInterruptDuringTheWaitEndsIt() {
    acquireAsync("a");
    CompletableFuture<Thread> draining = new CompletableFuture<>();
    var isInterrupted =
        CompletableFuture.supplyAsync(
            () -> {
              draining.complete(Thread.currentThread());
              first.drainLocks(FOREVER);
              return Thread.interrupted();
            },
            threads);
    cluster.advance(WORK);

    draining.join().interrupt();
    cluster.advance(MOMENT);

    assertThat(isInterrupted).isCompletedWithValue(true);
  }

  @Test
  void doesNotWaitForLeadershipsOrTheCallersOwnLocks() {
    cluster.await(first.election("e").campaignAsync("me", FOREVER));
    first.lock("a").acquire(FOREVER);
    first.reentrantLock("b").lock();

    assertThat(cluster.time(() -> first.drainLocks(FOREVER))).isZero();
    assertThat(first.holdsLocks()).isTrue();
  }

  @Test
  void givesUpOnAForgottenLockAfterTheTimeout() {
    HeldLock held = acquireAsync("a");

    assertThat(cluster.time(() -> first.drainLocks(WORK))).isEqualTo(WORK);
    assertThat(held.confirm()).isTrue();
  }

  @Test
  void stopsWaitingForALockThatIsLost() {
    acquireAsync("a");
    cutOffFirst();

    assertThat(cluster.time(() -> first.drainLocks(FOREVER))).isLessThan(TTL);
    assertThat(first.holdsLocks()).isFalse();
  }

  @Test
  void rejectsNewAcquisitionsWithoutWritingAnything() {
    long revision = cluster.history().current().revision();

    first.drainLocks(ZERO);

    assertRejected(() -> first.lock("a").acquire(FOREVER));
    assertRejected(() -> CoordinationClient.over(connection).readLock("a").tryAcquire());
    assertRejected(() -> first.reentrantLock("a").lock());
    assertRejected(() -> first.election("e").leadRepeatedly("me", leadership -> {}));
    cluster.advance(MOMENT);
    assertThat(cluster.history().current().revision()).isEqualTo(revision);
    assertThat(cluster.consensus().leaseIds()).isEmpty();
  }

  @Test
  void theOwnerOfAReentrantLockCanLockItAgain() {
    FencedLock lock = first.reentrantLock("a");
    lock.lock();
    try {
      first.drainLocks(ZERO);

      lock.lock();
      try {
        lock.held().kv().put("report", "done");
      } finally {
        lock.unlock();
      }
    } finally {
      lock.unlock();
    }
    assertThat(kv.get(KeyRange.prefix("a/")).kvs()).isEmpty();
  }

  @Test
  void theLastReleasePassesTheLockToAnotherProcessInsteadOfAnOwnWaiter() {
    HeldLock held = acquireAsync("a");
    var own = queueFor(first.lock("a"));
    var rival = queueFor(second.lock("a"));

    assertThatDrainingEndsWithTheReleaseOf(held);
    cluster.advance(MOMENT);

    assertThat(own).isCompletedExceptionally();
    assertThat(rival).isCompleted();
  }

  @Test
  void aWaitingCampaignStopsAndALeadingCampaignContinues() {
    Election.LeaderTask<?> task = leadership -> Calls.over(connection).scheduler().sleep(FOREVER);
    Campaign leading = first.election("e").startCampaign("leading", task, threads);
    cluster.runUntil("the leadership", () -> leading.leadership().isPresent());
    Campaign waiting = first.election("e").startCampaign("waiting", task, threads);
    cluster.advance(MOMENT);

    first.drainLocks(FOREVER);
    cluster.advance(WORK);

    assertThat(waiting.isRunning()).isFalse();
    assertThat(leading.leadership()).isPresent();
    assertThat(kv.get(KeyRange.prefix("e/")).kvs()).hasSize(1);
    assertThat(log.text()).doesNotContain("WARN");
    leading.close();
  }

  private HeldLock acquireAsync(String name) {
    return cluster.await(first.lock(name).acquireAsync(FOREVER));
  }

  private void assertThatDrainingEndsWithTheReleaseOf(HeldLock held) {
    process.after(
        WORK,
        () -> {
          var unused = held.closeAsync();
        });

    assertThat(cluster.time(() -> first.drainLocks(FOREVER))).isBetween(WORK, WORK.plus(MOMENT));
  }

  private static void assertRejected(ThrowingCallable acquisition) {
    assertThatThrownBy(acquisition)
        .isInstanceOfSatisfying(
            EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.CLOSED))
        .hasMessageContaining("is shutting down");
  }
}
