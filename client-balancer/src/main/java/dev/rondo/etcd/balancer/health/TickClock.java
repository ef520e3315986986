package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.Limits.TICK;

import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A clock that ticks while a response is outstanding, and is suspended otherwise. Waiting times are
 * measured by counting its ticks. A tick that fires more than one interval late is not counted,
 * because this process evidently got no CPU time, so a missing response proves nothing about the
 * server.
 *
 * <p>In a process that is permanently short of CPU time, every tick can be late. So of several late
 * ticks in a row, every second one is counted. The process has run between the two ticks, and has
 * had a chance to read its responses.
 *
 * <p>The ticks and {@link #stop} run in gRPC's synchronization context. Any thread may call the
 * other methods.
 */
public final class TickClock {
  /** A listener returns this value to suspend the clock until the next call of {@link #start}. */
  public static final long UNTIL_STARTED = Long.MAX_VALUE;

  /** Receives the ticks. All times are in nanoseconds. */
  public interface Listener {
    /**
     * Handles a tick that is counted. Returns how long the clock may be suspended, or 0 to keep it
     * running.
     */
    long onTick();

    /**
     * Handles a tick that fired too late to be counted. Returns how long the clock may be
     * suspended, or 0 to keep it running.
     */
    default long onLateTick() {
      return 0;
    }

    /**
     * Returns whether no late tick should ever be counted. That suits a listener that compares
     * response times, which mean nothing while the process is short of CPU time.
     */
    default boolean skipsAllLateTicks() {
      return false;
    }

    /**
     * Returns the length of the next tick. {@code LatencyMonitor} uses shorter ticks on its own
     * clock, because a read can be overdue much sooner.
     */
    default long tickLength() {
      return TICK;
    }
  }

  private enum State {
    PAUSED,
    RUNNING,
    /**
     * {@link #start} was called after the latest tick began. That tick may have missed the new
     * event, so another tick must follow.
     */
    WANTED
  }

  private final ContextTimers timers;
  private final Listener listener;
  private final AtomicReference<State> state = new AtomicReference<>(State.PAUSED);

  private @Nullable Timer timer; // for the next tick; null if there is none
  private long dueAt; // of that timer
  private boolean isStopped;
  private boolean wasSkipped; // whether the previous tick was too late to be counted
  private volatile int now;

  /** Creates a clock that is suspended until {@link #start} is called. */
  public TickClock(ContextTimers timers, Listener listener) {
    this.timers = timers;
    this.listener = listener;
  }

  /** Returns the number of ticks counted so far. */
  public int now() {
    return now;
  }

  /**
   * Returns the time since the given tick, in nanoseconds. It includes only counted ticks, and
   * assumes that each lasted {@code Limits.TICK}.
   */
  public long since(int tick) {
    return (now - tick) * TICK;
  }

  /**
   * Returns the scheduler's current time, which keeps advancing while ticks are late or suspended.
   */
  public long nanoTime() {
    return timers.scheduler().nanoTime();
  }

  /**
   * Makes sure that at least one more tick follows. This is called for every attempt, so it has to
   * be cheap.
   */
  public void start() {
    if (state.get() != State.WANTED && state.getAndSet(State.WANTED) == State.PAUSED) {
      timers.context().execute(this::next);
    }
  }

  /** Stops the clock permanently. */
  public void stop() {
    isStopped = true;
    Timer.stop(timer);
  }

  private void next() {
    long length = listener.tickLength();
    // A tick that ends a suspension must not be postponed, because a probe may be due then.
    if (timer == null || dueAt - nanoTime() > length) {
      tickAfter(length, length);
    }
  }

  private void tickAfter(long delay, long length) {
    Timer.stop(timer);
    if (!isStopped) {
      dueAt = nanoTime() + delay;
      long lateAt = dueAt + length;
      timer = timers.schedule(() -> tick(lateAt), delay);
    }
  }

  private void tick(long lateAt) {
    timer = null;
    state.set(State.RUNNING);
    boolean isSkipped = nanoTime() - lateAt > 0 && (!wasSkipped || listener.skipsAllLateTicks());
    wasSkipped = isSkipped;
    int before = now; // no other thread writes it
    now = isSkipped ? before : before + 1;
    long pause = isSkipped ? listener.onLateTick() : listener.onTick();
    if (pause <= 0 || !state.compareAndSet(State.RUNNING, State.PAUSED)) {
      next();
    } else if (pause != UNTIL_STARTED) {
      long length = listener.tickLength();
      tickAfter(pause + length, length);
    }
  }
}
