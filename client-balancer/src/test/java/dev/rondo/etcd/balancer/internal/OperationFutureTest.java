package dev.rondo.etcd.balancer.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.testing.FakeTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class OperationFutureTest {
  private final FakeTime time = new FakeTime();
  private final Scheduler scheduler =
      new ExecutorScheduler(time, () -> time.elapsed().toNanos(), new Random(1));
  private final AtomicInteger releases = new AtomicInteger();
  private final OperationFuture<String> future =
      new OperationFuture<>("bind", WriteOutcome.UNKNOWN, scheduler, Runnable::run);

  OperationFutureTest() {
    future.onAbandoned(releases::incrementAndGet);
  }

  static List<Named<Consumer<CompletableFuture<String>>>> waysToGiveUp() {
    return List.of(
        Named.of("cancel", held -> held.cancel(false)),
        Named.of("complete", held -> held.complete("own")),
        Named.of("completeAsync", held -> held.completeAsync(() -> "own", Runnable::run)),
        Named.of("timeout", held -> held.completeExceptionally(new TimeoutException())));
  }

  @ParameterizedTest
  @MethodSource("waysToGiveUp")
  void aCallerThatGivesUpCancelsTheStepInFlightAndEveryLaterOne(
      Consumer<CompletableFuture<String>> giveUp) {
    var step = future.step(new CompletableFuture<>());

    giveUp.accept(future);

    assertThat(step).isCancelled();
    assertThat(future.step(new CompletableFuture<>())).isCancelled();
    assertThat(releases).hasValue(1);
  }

  @ParameterizedTest
  @MethodSource("waysToGiveUp")
  void aResultThatTheCallerCanGetIsNotReleased(Consumer<CompletableFuture<String>> giveUp) {
    future.end("result", null);

    giveUp.accept(future);

    assertThat(future).isCompletedWithValue("result");
    assertThat(releases).hasValue(0);
  }

  @Test
  void aResultIsReleasedIfItsCallerWasInterruptedAtTheSameMoment() {
    future.end("result", null);

    EtcdException told =
        future.abandoned(Code.CANCELLED, "interrupted", new InterruptedException());

    assertThat(told).hasMessageStartingWith("bind: interrupted");
    assertThat(told.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
    assertThat(releases).hasValue(1);
  }

  @Test
  void aChainIsAbandonedWithTheOutcomeOfItsCurrentStep() {
    var read =
        new OperationFuture<String>("get", WriteOutcome.NOT_APPLIED, scheduler, Runnable::run);
    var chain = Operations.thenCall("both", future, first -> read);
    future.end("result", null);

    chain.cancel(false);
    EtcdException told =
        Blocking.abandoned(chain, Code.CANCELLED, "interrupted", new InterruptedException());

    assertThat(read).isCancelled();
    assertThat(told.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
  }

  @Test
  void theFirstCompletionWinsEvenIfTheExecutorReordersTasks() {
    Deque<Runnable> newestFirst = new ArrayDeque<>();
    var call = new OperationFuture<String>("put", WriteOutcome.UNKNOWN, null, newestFirst::push);

    call.end("result", null);
    call.end(null, new TimeoutException());
    newestFirst.forEach(Runnable::run);

    assertThat(call).isCompletedWithValue("result");
  }

  @Test
  void completionCancelsTheDeadlineTimer() {
    future.startDeadline(new TaskLoop(scheduler, () -> {}), Duration.ofSeconds(1), () -> {});
    assertThat(time.waiting()).isOne();

    future.end("result", null);

    assertThat(time.waiting()).isZero();
  }
}
