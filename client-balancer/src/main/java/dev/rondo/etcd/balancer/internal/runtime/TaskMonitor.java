package dev.rondo.etcd.balancer.internal.runtime;

import static java.util.stream.Collectors.joining;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Monitors an application's task that has been asked to stop, such as the leader's task in a leader
 * election, and reports the task if it takes too long.
 *
 * <p>The monitor also detects that the task has called {@code System.exit}. That method waits for
 * the shutdown hooks and never returns, so a hook that waited for the task would keep the JVM alive
 * forever. The only way to detect the call is to inspect the thread's stack.
 */
public final class TaskMonitor {
  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final Duration OVERDUE_INTERVAL = Duration.ofSeconds(1);

  private final Scheduler scheduler;
  private final Thread thread;
  private final Duration limit;
  private final Consumer<String> onOverdue;
  private final CompletableFuture<Void> exit = new CompletableFuture<>();
  private final long start;
  private volatile boolean wasReported;

  /**
   * Creates a monitor. The time limit starts now.
   *
   * @param onOverdue called once if the task is still running after {@code limit}, with the
   *     thread's name and stack trace
   */
  public TaskMonitor(
      Scheduler scheduler, Thread thread, Duration limit, Consumer<String> onOverdue) {
    this.scheduler = scheduler;
    this.thread = thread;
    this.limit = limit;
    this.onOverdue = onOverdue;
    this.start = scheduler.nanoTime();
  }

  /**
   * Returns whether the thread is inside {@code System.exit}. This is cheap in normal operation,
   * because the stack is inspected only while the JVM is shutting down.
   */
  public static boolean hasCalledExit(Thread thread) {
    return isShuttingDown() && isExit(List.of(thread.getStackTrace()));
  }

  private static boolean isShuttingDown() {
    try {
      // The current thread is not a registered hook, so this call removes nothing. But it throws
      // IllegalStateException if the JVM is shutting down.
      Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException | SecurityException e) { // if denied, check the stack anyway
      return true;
    }
  }

  /**
   * Monitors the task in the background for as long as {@code isRunning} returns true.
   *
   * @return a future that completes if the task calls {@code System.exit}
   */
  public CompletableFuture<Void> follow(BooleanSupplier isRunning) {
    checkLater(isRunning);
    return exit;
  }

  /**
   * Waits for the thread to terminate. An interrupt does not end the wait, and the interrupt status
   * is preserved. Returns true if the thread has terminated, and false if it has called {@code
   * System.exit} instead.
   */
  public boolean join() {
    boolean isInterrupted = false;
    while (check(thread::isAlive)) {
      try {
        thread.join(interval().toMillis());
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    return !exit.isDone();
  }

  private void checkLater(BooleanSupplier isRunning) {
    if (scheduler.isClosed()) { // a shutdown hook may have closed the client, so timers do not run
      scheduler.executeBlocking(() -> checkUntilEnd(isRunning));
      return;
    }
    scheduler.afterOrAtClose(
        interval(),
        () -> {
          if (check(isRunning)) {
            checkLater(isRunning);
          }
        });
  }

  private void checkUntilEnd(BooleanSupplier isRunning) {
    try {
      while (check(isRunning)) {
        scheduler.sleep(interval());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Duration interval() {
    return wasReported ? OVERDUE_INTERVAL : INTERVAL;
  }

  /**
   * Returns whether the task is still running and has not called {@code System.exit}. Reports the
   * task if it is overdue.
   */
  private boolean check(BooleanSupplier isRunning) {
    List<StackTraceElement> stack = List.of(thread.getStackTrace());
    if (!isRunning.getAsBoolean()) { // check after taking the stack, which might be a later task's
      return false;
    }
    if (isExit(stack)) {
      exit.complete(null);
      return false;
    }
    // If this task is waiting in join() for another task, the other task's monitor gives the more
    // useful report.
    boolean isJoining = isIn(stack, TaskMonitor.class.getName(), "join");
    if (!wasReported && !isJoining && scheduler.since(start).compareTo(limit) >= 0) {
      wasReported = true;
      onOverdue.accept(
          thread.getName() + stack.stream().map("%n\tat %s"::formatted).collect(joining()));
    }
    return true;
  }

  private static boolean isExit(List<StackTraceElement> stack) {
    return isIn(stack, "java.lang.Shutdown", "exit");
  }

  private static boolean isIn(List<StackTraceElement> stack, String type, String method) {
    return stack.stream()
        .anyMatch(
            frame -> frame.getClassName().equals(type) && frame.getMethodName().equals(method));
  }
}
