package dev.rondo.etcd.spring.threads;

import static java.util.stream.Collectors.joining;

import dev.rondo.etcd.api.DurationText;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the steps of a configuration change that take too long. Neither the report nor the
 * warning depends on the thread that is stuck. Thread-safe.
 */
public final class StallMonitor {
  /** How long the configuration may lag behind etcd before it no longer counts as current. */
  public static final Duration LIMIT = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(StallMonitor.class);
  private static final int MAX_NAMED_STEPS = 10;

  private final Set<Step> running = ConcurrentHashMap.newKeySet();
  private final ScheduledThreadPoolExecutor timer;

  private record Step(String name, Thread thread, long start) {
    Duration duration() {
      return Duration.ofNanos(System.nanoTime() - start);
    }

    boolean isStuck() {
      return duration().compareTo(LIMIT) >= 0;
    }

    String describe() {
      return name + " has been running for " + DurationText.rounded(duration());
    }
  }

  StallMonitor(ThreadFactory threads) {
    timer = new ScheduledThreadPoolExecutor(1, threads, new ThreadPoolExecutor.DiscardPolicy());
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(LIMIT.toSeconds(), TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
  }

  /**
   * Runs {@code action} on the calling thread, and reports the action while it is stuck.
   *
   * @param name the subject of a sentence about the action, such as "a listener of Live[Limits]"
   */
  public void watch(String name, Runnable action) {
    watch(name, Thread.currentThread(), action);
  }

  /** Watches an action that only waits for {@code awaited}, whose stack trace is then logged. */
  public void watch(String name, Thread awaited, Runnable action) {
    var step = new Step(name, awaited, System.nanoTime());
    Future<?> warning = timer.schedule(() -> logStack(step), LIMIT.toNanos(), TimeUnit.NANOSECONDS);
    running.add(step);
    try {
      action.run();
    } finally {
      running.remove(step);
      warning.cancel(false);
      if (step.isStuck()) {
        LOG.info(
            "No longer stuck: {} has finished after {}",
            name,
            DurationText.rounded(step.duration()));
      }
    }
  }

  private static void logStack(Step step) {
    LOG.warn(
        "A configuration change is stuck: {}. Parts of the application may use old values until"
            + " this step finishes. Use the stack trace to find the code that blocks",
        step.describe(),
        ThreadStack.of(step.thread()));
  }

  /** Describes the steps that are stuck. Returns empty if no step is stuck. */
  public Optional<String> problem() {
    String steps =
        running.stream()
            .filter(Step::isStuck)
            .map(Step::describe)
            .sorted()
            .limit(MAX_NAMED_STEPS)
            .collect(joining("; "));
    return steps.isEmpty() ? Optional.empty() : Optional.of(steps);
  }

  void stop() {
    timer.shutdownNow();
  }
}
