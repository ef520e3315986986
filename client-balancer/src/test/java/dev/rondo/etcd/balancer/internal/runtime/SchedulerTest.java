package dev.rondo.etcd.balancer.internal.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.FakeTime;
import io.grpc.Deadline;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

class SchedulerTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final FakeTime time = new FakeTime();
  private final Scheduler scheduler = new ExecutorScheduler(time, time::nanoTime, () -> 0);
  private final List<String> done = new ArrayList<>();

  @Test
  void aTimerCanBeCancelledWhileItWaitsForItsExecutor() {
    List<Runnable> waiting = new ArrayList<>();
    Timer timer = scheduler.after(0, waiting::add, () -> done.add("timer"));
    time.runDue();

    timer.cancel();
    waiting.remove(0).run();

    assertThat(done).isEmpty();
  }

  @Test
  void aTimerIsResubmittedIfItsExecutorThrowsOutOfMemoryError() {
    AtomicInteger offers = new AtomicInteger();
    Executor starved =
        task -> {
          if (offers.incrementAndGet() < 3) {
            throw new OutOfMemoryError("thrown by the test");
          }
          task.run();
        };

    scheduler.after(0, starved, () -> done.add("timer"));
    time.runDue();

    assertThat(done).containsExactly("timer");
  }

  @Test
  void aTimerRunsOnceIfItsExecutorFailsAfterTakingIt() {
    List<Runnable> waiting = new ArrayList<>();
    Executor starved =
        task -> {
          waiting.add(task);
          if (waiting.size() == 1) {
            throw new OutOfMemoryError("thrown by the test");
          }
        };

    scheduler.after(0, starved, () -> done.add("timer"));
    time.runDue();
    waiting.forEach(Runnable::run);

    assertThat(done).containsExactly("timer");
  }

  @Test
  @ExtendWith(CapturedLog.class) // which restores System.err
  void aPeriodicTimerContinuesIfThereIsNoMemoryToLogItsFailure() {
    System.setErr(
        new PrintStream(
            new OutputStream() {
              @Override
              public void write(int next) {
                throw new OutOfMemoryError("thrown by the log");
              }
            },
            true,
            UTF_8));
    scheduler.every(
        SECOND,
        Runnable::run,
        () -> {
          done.add("timer");
          throw new OutOfMemoryError("thrown by the task");
        });

    time.advance(SECOND.multipliedBy(3));

    assertThat(done).hasSize(3);
  }

  @Test
  void unlessDoneCancelsItsTimerWhenTheFutureCompletes() {
    var awaited = new CompletableFuture<String>();
    scheduler.unlessDone(awaited, SECOND.toNanos(), () -> done.add("timer"));

    awaited.complete("in time");

    assertThat(time.waiting()).isZero();
  }

  @Test
  void aPeriodicTimerOutlastsAFailure() {
    Runnable failing =
        () -> {
          done.add("timer");
          throw new IllegalStateException("mine");
        };
    scheduler.every(SECOND, Runnable::run, failing);

    time.advance(SECOND.multipliedBy(2));

    assertThat(done).hasSize(2);
  }

  @Test
  void afterTheCloseTimersAreIgnoredAndTasksStillRun() {
    scheduler.close();

    scheduler.after(Duration.ZERO, () -> done.add("timer"));
    scheduler.every(SECOND, Runnable::run, () -> done.add("periodic timer"));
    scheduler.execute(() -> done.add("task"));
    time.advance(SECOND);

    assertThat(done).containsExactly("task");
  }

  @Test
  void afterCloseATaskLoopRunsTasksOnTheCallerAndKeepsItsInterruptFlag() {
    TaskLoop loop = new TaskLoop(scheduler, () -> {});
    scheduler.close();

    Thread.currentThread().interrupt();
    loop.execute(() -> done.add("task"));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(done).containsExactly("task");
  }

  @Test
  void afterOrAtCloseRunsATaskOnceAtTheEarlierOfItsDelayAndTheClose() {
    scheduler.afterOrAtClose(SECOND, () -> done.add("short"));
    scheduler.afterOrAtClose(SECOND.multipliedBy(2), () -> done.add("long"));

    time.advance(SECOND);
    scheduler.close();
    scheduler.afterOrAtClose(SECOND, () -> done.add("late"));

    assertThat(done).containsExactly("short", "long", "late");
    time.advance(SECOND);
    assertThat(done).hasSize(3);
  }

  @Test
  void anInterceptorCanCompareADeadlineWithItsOwn() {
    Scheduler real = Scheduler.start();
    Deadline own = Deadline.after(1, TimeUnit.DAYS);

    Deadline ours = real.deadline(SECOND.toNanos());
    real.close();

    assertThat(own.minimum(ours)).isSameAs(ours);
  }
}
