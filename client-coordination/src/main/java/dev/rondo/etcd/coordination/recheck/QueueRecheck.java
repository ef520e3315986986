package dev.rondo.etcd.coordination.recheck;

import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The rule that bounds every wait in a queue: a waiter that has heard nothing for a while reads the
 * queue again. etcd and its proxies can lose watch events, so no wait may rely on a watch alone.
 *
 * <p>The first ten waiters read within 10 s. The bound then grows with the square of the position,
 * up to five minutes, so that 1,000 waiters make about five reads a second. Confined to the
 * executor that is passed to the constructor.
 */
public final class QueueRecheck {
  /** The position of the first waiter. Holders have no position. */
  public static final int FIRST = 1;

  /** The position from which on the bound no longer grows. */
  public static final int FAR = 55;

  private static final Duration MIN_BOUND = Duration.ofSeconds(10);
  private static final Duration MAX_BOUND = Duration.ofMinutes(5);
  private static final Duration BOUND_UNIT = Duration.ofMillis(100); // times the squared position

  /** The part of the bound that is left for reading the queue and acting on the result. */
  private static final Duration TIME_TO_READ = Duration.ofSeconds(2);

  /** Spreads the reads of waiters that have joined at the same time. */
  private static final double JITTER = 0.1;

  private final Scheduler scheduler;
  private final Executor executor;
  private final Runnable read;
  private volatile @Nullable Timer timer;

  /** Creates a recheck that runs {@code read} on {@code executor}, once for each {@link #start}. */
  public QueueRecheck(Scheduler scheduler, Executor executor, Runnable read) {
    this.scheduler = scheduler;
    this.executor = executor;
    this.read = read;
  }

  /** Returns how long a lost event can delay a waiter that was last seen at {@code position}. */
  private static Duration bound(long position) {
    long limited = Math.max(FIRST, Math.min(position, FAR));
    return Durations.clamp(BOUND_UNIT.multipliedBy(limited * limited), MIN_BOUND, MAX_BOUND);
  }

  /** Schedules the next read, in place of any read that has been scheduled before. */
  public void start(long position) {
    stop();
    long latest = bound(position).minus(TIME_TO_READ).toNanos();
    long jitter = (long) (latest * scheduler.random().nextDouble(JITTER));
    timer = scheduler.after(latest - jitter, executor, read);
  }

  /** Cancels the scheduled read. May be called from any thread. */
  public void stop() {
    Timer.stop(timer);
  }
}
