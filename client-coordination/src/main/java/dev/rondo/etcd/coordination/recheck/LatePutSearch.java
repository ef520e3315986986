package dev.rondo.etcd.coordination.recheck;

import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.Timer;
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
 * <p>The search runs every second at first, and then after a tenth of the time since the latest
 * contender has left. One search covers all keys, so a stall costs about 50 searches however many
 * puts it has affected. Confined to the executor that is passed to the constructor.
 */
public final class LatePutSearch {
  /** How long the searches continue after the latest {@link #start}. */
  public static final Duration PERIOD = Duration.ofMinutes(10);

  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

  private final Scheduler scheduler;
  private final Executor executor;
  private final Supplier<CompletableFuture<?>> search;
  private CompletableFuture<?> latest = CompletableFuture.completedFuture(null);
  private long startedAt;
  private long searchedAt;
  private @Nullable Timer timer;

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
    if (timer == null) {
      searchedAt = startedAt;
      timer = scheduler.every(MIN_INTERVAL, executor, this::searchIfDue);
    }
  }

  private void searchIfDue() {
    Duration age = scheduler.since(startedAt);
    if (age.compareTo(PERIOD) > 0) {
      stop();
    } else if (latest.isDone() && scheduler.since(searchedAt).compareTo(age.dividedBy(10)) >= 0) {
      searchedAt = scheduler.nanoTime();
      latest = search.get();
    }
  }

  public void stop() {
    Timer.stop(timer);
    timer = null;
  }
}
