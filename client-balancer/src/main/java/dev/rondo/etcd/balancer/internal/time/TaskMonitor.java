package dev.rondo.etcd.balancer.internal.time;

import static java.util.stream.Collectors.joining;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Follows a task of the application that was asked to end, and reports one that takes too long.
 *
 * <p>It also finds a task that has called {@code System.exit}. That call waits for the shutdown
 * hooks and never returns, so a hook that waited for the task would keep the JVM alive for good.
 * Only the thread's stack shows that call.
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
   * Creates a monitor, whose time runs from now.
   *
   * @param onOverdue gets the name and the stack of the thread, once, after {@code limit}
   */
  public TaskMonitor(
      Scheduler scheduler, Thread thread, Duration limit, Consumer<String> onOverdue) {
    this.scheduler = scheduler;
    this.thread = thread;
    this.limit = limit;
    this.onOverdue = onOverdue;
    this.start = scheduler.nanoTime();
  }

  /** Returns whether the thread is in {@code System.exit}. Cheap until the JVM shuts down. */
  public static boolean hasCalledExit(Thread thread) {
    return isShuttingDown() && isExit(List.of(thread.getStackTrace()));
  }

  private static boolean isShuttingDown() {
    try {
      Runtime.getRuntime().removeShutdownHook(Thread.currentThread()); // which is no hook
      return false;
    } catch (IllegalStateException | SecurityException e) { // the latter leaves it to the stack
      return true;
    }
  }

  /**
   * Follows the task in the background for as long as it {@code isRunning}.
   *
   * @return completes if the task calls {@code System.exit}
   */
  public CompletableFuture<Void> follow(BooleanSupplier isRunning) {
    checkLater(isRunning);
    return exit;
  }

  /**
   * Waits for the end of the thread, and preserves interrupts. Returns false if it has called
   * {@code System.exit} instead.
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
    if (scheduler.isClosed()) { // a hook may close the client first, which ends its timers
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

  /** Returns whether the task still works. */
  private boolean check(BooleanSupplier isRunning) {
    List<StackTraceElement> stack = List.of(thread.getStackTrace());
    if (!isRunning.getAsBoolean()) { // afterwards, or the stack could be that of a later task
      return false;
    }
    if (isExit(stack)) {
      exit.complete(null);
      return false;
    }
    boolean isJoining = isIn(stack, TaskMonitor.class.getName(), "join"); // which reports better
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
