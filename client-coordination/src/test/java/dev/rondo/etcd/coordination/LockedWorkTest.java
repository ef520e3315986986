package dev.rondo.etcd.coordination;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.simulation.RecordingObserver;
import dev.rondo.etcd.simulation.RecordingObserver.RecordedObservation;
import dev.rondo.etcd.testing.CapturedLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests {@link Lock#withLockAsync} on simulated time. */
class LockedWorkTest extends TwoProcesses {
  @RegisterExtension final CapturedLog log = new CapturedLog();

  private final Lock lock = first.lock("a");
  private final CompletableFuture<String> stage = new CompletableFuture<>();
  private final List<HeldLock> started = new ArrayList<>();

  private enum GivingUp {
    CANCEL,
    COMPLETE,
    TIME_OUT,
    OBTRUDE;

    void of(CompletableFuture<String> future) {
      switch (this) {
        case CANCEL -> future.cancel(true);
        case COMPLETE -> future.complete("fallback");
        case TIME_OUT -> future.completeExceptionally(new TimeoutException());
        case OBTRUDE -> future.obtrudeValue("fallback");
      }
    }
  }

  private CompletionStage<String> work(HeldLock held) {
    started.add(held);
    return stage;
  }

  private CompletableFuture<String> running(Lock on) {
    CompletableFuture<String> result = on.withLockAsync(FOREVER, this::work);
    cluster.runUntil("the start of the work", () -> !started.isEmpty());
    return result;
  }

  private int keys() {
    return kv.get(KeyRange.prefix("a/")).kvs().size();
  }

  private Throwable failureOf(CompletableFuture<?> result) {
    return cluster.await(result.handle((value, failure) -> failure));
  }

  private EtcdException assertFails(CompletableFuture<?> result, Code code, WriteOutcome outcome) {
    EtcdException failure = (EtcdException) failureOf(result);
    assertThat(failure.code()).isEqualTo(code);
    assertThat(failure.outcome()).isEqualTo(outcome);
    return failure;
  }

  @Test
  void holdsTheLockBeyondTheWaitAndReturnsTheResultAfterTheRelease() {
    CompletableFuture<String> result = lock.withLockAsync(ofSeconds(1), this::work);
    cluster.advance(FOREVER);
    assertThat(second.lock("a").tryAcquire()).isEmpty();

    stage.complete("done");

    assertThat(result).isNotDone();
    assertThat(cluster.await(result)).isEqualTo("done");
    assertThat(keys()).isZero();
    assertThat(log.text()).doesNotContain("WARN");
  }

  @Test
  void isObservedAsALockAndAnUnlockAndKeepsTheContextOfTheCaller() {
    var observer = new RecordingObserver();
    connection.addObserver(observer);
    List<Optional<RecordedObservation>> contexts = new ArrayList<>();
    CompletableFuture<?> result =
        lock.withLockAsync(
                FOREVER,
                held -> {
                  contexts.add(observer.context());
                  return stage;
                })
            .thenRun(() -> contexts.add(observer.context()));
    cluster.advance(MOMENT);
    RecordedObservation acquisition = observer.foreground().get(0);
    assertThat(acquisition.end().failure()).isEmpty();

    stage.complete("done");
    cluster.await(result);

    assertThat(contexts).containsExactly(Optional.of(acquisition), Optional.of(acquisition));
    assertThat(observer.foreground())
        .allMatch(RecordedObservation::hasEnded)
        .map(RecordedObservation::operation)
        .containsExactly("lock", "unlock");
  }

  @Test
  void acceptsAMinimalStageWithoutAValue() {
    assertThat(failureOf(lock.withLockAsync(FOREVER, held -> completedStage(null)))).isNull();
    assertThat(keys()).isZero();
  }

  @Test
  void failsWithoutCallingTheWorkIfTheLockIsNotAcquired() {
    second.lock("a").acquire(FOREVER);

    assertFails(
        lock.withLockAsync(ofSeconds(1), this::work),
        Code.DEADLINE_EXCEEDED,
        WriteOutcome.NOT_APPLIED);

    cluster.advance(MOMENT);
    assertThat(started).isEmpty();
    assertThat(keys()).isOne();
  }

  @Test
  void releasesTheLockAndPassesOnEveryFailureOfTheWork() {
    var checked = new IOException("failed");
    var error = new StackOverflowError();

    assertThat(failureOfWork(held -> failedFuture(checked))).isSameAs(checked);
    assertThat(failureOfWork(held -> failedFuture(checked).thenApply(Object::toString)))
        .isSameAs(checked);
    assertThat(
            failureOfWork(
                held -> {
                  throw error;
                }))
        .isSameAs(error);
    assertThat(failureOfWork(held -> null))
        .isInstanceOf(NullPointerException.class)
        .hasMessageContaining("returned null instead of a stage");
    assertThat(log.text()).doesNotContain("WARN");
  }

  private Throwable failureOfWork(Function<HeldLock, CompletionStage<String>> work) {
    Throwable failure = failureOf(lock.withLockAsync(FOREVER, work));
    assertThat(keys()).isZero();
    return failure;
  }

  @ParameterizedTest
  @EnumSource
  void givingUpAtAnyMomentNeitherLeaksTheLockNorReleasesItUnderTheWork(GivingUp givingUp) {
    Set<Integer> starts = new HashSet<>();
    for (int micros = 0; micros < 30_000; micros += 250) {
      var end = new CompletableFuture<String>();
      started.clear();
      CompletableFuture<String> result =
          lock.withLockAsync(
              FOREVER,
              held -> {
                started.add(held);
                return end;
              });
      cluster.advance(Duration.ofNanos(micros * 1_000L));
      int startsBefore = started.size();

      givingUp.of(result);

      cluster.advance(MOMENT);
      assertThat(started).hasSize(startsBefore).allMatch(HeldLock::isHeld);
      assertThat(keys()).isEqualTo(startsBefore);
      assertThat(end.complete("done")).as("the stage was left alone").isTrue();
      cluster.advance(MOMENT);
      assertThat(keys()).isZero();
      starts.add(startsBefore);
    }
    assertThat(starts).containsExactlyInAnyOrder(0, 1);
    assertThat(log.text()).doesNotContain("WARN");
  }

  @Test
  void cancellingLeavesTheQueue() {
    second.lock("a").acquire(FOREVER);
    CompletableFuture<String> result = lock.withLockAsync(FOREVER, this::work);
    cluster.advance(MOMENT);
    assertThat(keys()).isEqualTo(2);

    result.cancel(false);

    cluster.advance(MOMENT);
    assertThat(keys()).isOne();
  }

  @Test
  void cancellingReleasesTheLockWhileTheWorkWaitsForABusyExecutor() {
    Queue<Runnable> busy = new ArrayDeque<>();
    CompletableFuture<String> result = queuedIn(busy);

    result.cancel(false);

    cluster.advance(MOMENT);
    assertThat(keys()).isZero();
    runAll(busy);
    assertThat(started).isEmpty();
  }

  @Test
  void skipsTheWorkIfTheLockIsLostWhileTheExecutorIsBusy() {
    Queue<Runnable> busy = new ArrayDeque<>();
    CompletableFuture<String> result = queuedIn(busy);

    kv.delete(KeyRange.prefix("a/"));
    cluster.advance(MOMENT);
    runAll(busy);

    assertFails(result, Code.GUARD_FAILED, WriteOutcome.NOT_APPLIED);
    assertThat(started).isEmpty();
  }

  private CompletableFuture<String> queuedIn(Queue<Runnable> busy) {
    CompletableFuture<String> result =
        first.with(call -> call.executor(busy::add)).lock("a").withLockAsync(FOREVER, this::work);
    cluster.advance(MOMENT);
    assertThat(keys()).isOne();
    return result;
  }

  private void runAll(Queue<Runnable> tasks) {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
      cluster.advance(MOMENT);
    }
  }

  @Test
  void worksWithAnExecutorThatRejectsEverything() {
    Lock rejected =
        first
            .with(
                call ->
                    call.executor(
                        task -> {
                          throw new RejectedExecutionException();
                        }))
            .lock("a");

    CompletableFuture<String> result =
        rejected.withLockAsync(FOREVER, held -> completedFuture("done"));

    assertThat(cluster.await(result)).isEqualTo("done");
    assertThat(keys()).isZero();
  }

  @Test
  void failsIfTheLockWasLostAlthoughTheWorkSucceeded() {
    CompletableFuture<String> result = running(lock);
    kv.delete(KeyRange.prefix("a/"));
    cluster.advance(MOMENT);
    assertThat(result).as("the work is still running").isNotDone();

    stage.complete("done");

    assertThat(assertFails(result, Code.GUARD_FAILED, WriteOutcome.UNKNOWN))
        .hasMessageContaining("lost before the work ended: its key was deleted")
        .hasNoCause();
  }

  @Test
  void releasesTheLockAndKeepsTheResultIfTheClientIsClosedRightAfterTheWork() {
    CompletableFuture<String> result = running(lock);

    stage.complete("done");
    connection.close();

    cluster.advance(MOMENT);
    assertThat(result).isCompletedWithValue("done");
    assertThat(keys()).isZero();
  }

  @Test
  void logsACancellationThatCarriesAnotherException() {
    running(lock).cancel(false);
    var cancelled = new CancellationException();
    cancelled.addSuppressed(new IOException("the rollback has failed"));

    stage.completeExceptionally(cancelled);

    cluster.advance(MOMENT);
    assertThat(log.text()).contains("the rollback has failed");
  }

  @Test
  void aLossKeepsTheExceptionOfTheWorkAsItsCause() {
    CompletableFuture<String> result = running(lock);
    cutOffFirst();
    cluster.advance(TTL);
    var thrown = new IOException("failed");

    stage.completeExceptionally(thrown);

    assertThat(assertFails(result, Code.GUARD_FAILED, WriteOutcome.UNKNOWN))
        .hasMessageContaining("its session has ended")
        .cause()
        .isSameAs(thrown);
  }

  @Test
  void closingTheClientUnderTheWorkIsALoss() {
    CompletableFuture<String> result = running(lock);
    connection.close();
    cluster.advance(MOMENT);
    assertThat(keys()).isOne();

    stage.complete("done");

    assertFails(result, Code.GUARD_FAILED, WriteOutcome.UNKNOWN);
  }

  @Test
  void theWorkMayReleaseTheLockEarly() {
    CompletableFuture<String> result =
        lock.withLockAsync(FOREVER, held -> held.closeAsync().thenApply(none -> "done"));

    assertThat(cluster.await(result)).isEqualTo("done");
  }

  @Test
  void logsAFailureThatTheCallerNoLongerWaitsFor() {
    running(lock).cancel(false);

    stage.completeExceptionally(new IOException("the disk is full"));

    cluster.advance(MOMENT);
    assertThat(log.text()).contains("has failed after its caller stopped waiting", "disk is full");
    assertThat(keys()).isZero();
  }

  @Test
  void logsAFailureIfTheCallerGivesUpDuringTheRelease() {
    CompletableFuture<String> result = running(lock);

    stage.completeExceptionally(new IOException("the disk is full"));
    result.cancel(false);

    assertThat(log.text()).contains("has failed after its caller stopped waiting", "disk is full");
  }

  @Test
  void logsALossThatTheCallerNoLongerWaitsFor() {
    running(lock).cancel(false);
    started.get(0).onLoss(() -> stage.complete("stopped"));

    kv.delete(KeyRange.prefix("a/"));

    cluster.advance(MOMENT);
    assertThat(log.text()).contains("stopped waiting", "the lock was lost before the work ended");
  }

  @Test
  void logsNothingIfTheWorkIsCancelledTogetherWithItsCaller() {
    running(lock).cancel(false);

    stage.cancel(false);

    cluster.advance(MOMENT);
    assertThat(log.text()).doesNotContain("WARN");
    assertThat(keys()).isZero();
  }

  @Test
  void keepsTheKeyOfALostLockUntilTheWorkHasEnded() {
    loseWhileTheLeaseIsAlive();
    cluster.advance(ofMillis(1_500));
    assertThat(keys()).isOne();

    stage.complete("done");

    cluster.advance(MOMENT);
    assertThat(keys()).isZero();
    assertThat(log.text()).doesNotContain("has not finished");
  }

  @Test
  void keepsTheKeyOfALostLockForAtMostTwoSeconds() {
    loseWhileTheLeaseIsAlive();

    cluster.advance(ofSeconds(2).plus(MOMENT));

    assertThat(keys()).isZero();
    assertThat(log.text()).contains("but the work of withLockAsync has not finished");
  }

  private void loseWhileTheLeaseIsAlive() {
    var unused = running(first.withTtl(ofMinutes(1)).lock("a"));
    process.pause();
    cluster.advance(ofSeconds(55));
    process.resume();
    assertThat(started.get(0).isHeld()).isFalse();
  }
}
