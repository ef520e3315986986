package dev.rondo.etcd.coordination.recheck;

import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to look for the keys of contenders that have left although their put got no
 * response. A frozen member may apply such a put when it resumes, and the key would then block its
 * queue.
 *
 * <p>Most late puts have only just been overtaken by the deletion, so the first searches follow
 * quickly. Their interval doubles up to 1 s, and later is a tenth of the time since the latest
 * contender has left. One search covers all keys, so a stall costs about 60 searches however many
 * puts it has affected. Confined to the executor that is passed to the constructor.
 */
public final class LatePutSearch {
  /** How long the searches continue after the latest {@link #start}. */
  public static final Duration PERIOD = Duration.ofMinutes(10);

  private static final Duration FIRST_INTERVAL = Duration.ofMillis(20);
  private static final Duration STEADY_INTERVAL = Duration.ofSeconds(1);

  private final Scheduler scheduler;
  private final Executor executor;
  private final Supplier<CompletableFuture<?>> search;
  private long startedAt;
  private long dueAt;
  private @Nullable Timer timer; // null unless a search is scheduled
  private boolean isSearching;
  private boolean isClosed;

  /**
   * Creates an object that does nothing until {@link #start} is called.
   *
   * @param search finds and deletes the keys. It is not repeated before its future has completed
   */
  public LatePutSearch(
      Scheduler scheduler, Executor executor, Supplier<CompletableFuture<?>> search) {
    this.scheduler = scheduler;
    this.executor = executor;
    this.search = search;
  }

  /** Starts the searches, or returns to the shortest interval if they are running. */
  public void start() {
    startedAt = scheduler.nanoTime();
    if (!isSearching && (timer == null || dueAt - startedAt > FIRST_INTERVAL.toNanos())) {
      searchLater();
    }
  }

  private void searchLater() {
    Timer.stop(timer);
    timer = null;
    Duration age = scheduler.since(startedAt);
    if (!isClosed && age.compareTo(PERIOD) < 0) {
      Duration interval =
          Durations.max(Durations.clamp(age, FIRST_INTERVAL, STEADY_INTERVAL), age.dividedBy(10));
      dueAt = scheduler.nanoTime() + interval.toNanos();
      timer = scheduler.after(interval.toNanos(), executor, this::searchNow);
    }
  }

  private void searchNow() {
    isSearching = true;
    var unused =
        search
            .get()
            .whenCompleteAsync(
                (none, failure) -> {
                  isSearching = false;
                  searchLater();
                },
                executor);
  }

  /** Ends the searches permanently. */
  public void close() {
    isClosed = true;
    Timer.stop(timer);
  }
}
