package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.internal.time.Timer;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Counts ticks while a response is due. Late ticks do not count: this process had no CPU time
 * meanwhile, so missing responses prove nothing.
 *
 * <p>Ticks and {@link #stop} run in gRPC's synchronization context. Any thread may call the rest.
 */
public final class TickClock {
  /** The pause that only {@link #start} ends. */
  public static final long UNTIL_STARTED = Long.MAX_VALUE;

  /** What the clock drives. */
  public interface Listener {
    /** Handles a tick that counts, and returns for how long the clock may pause. */
    long onTick();

    /** Returns for how long the clock may pause after a tick that does not count. */
    default long onLateTick() {
      return 0;
    }

    /** Returns the length of the next tick. */
    default long tickLength() {
      return TICK;
    }
  }

  private enum State {
    PAUSED,
    RUNNING,
    /** Something has happened that the current tick may not have seen, so another one follows. */
    WANTED
  }

  private final ContextTimers timers;
  private final Listener listener;
  private final AtomicReference<State> state = new AtomicReference<>(State.PAUSED);

  private @Nullable Timer timer; // for the next tick, or the end of the pause
  private boolean isStopped;
  private volatile int now;

  /** Creates a clock that stands still. */
  public TickClock(ContextTimers timers, Listener listener) {
    this.timers = timers;
    this.listener = listener;
  }

  /** Returns the current tick. */
  public int now() {
    return now;
  }

  /**
   * Returns the time in the ticks that have counted since this one, if they have the usual length.
   */
  public long since(int tick) {
    return (now - tick) * TICK;
  }

  /** Returns the reading of the clock behind the ticks. */
  public long nanoTime() {
    return timers.scheduler().nanoTime();
  }

  /** Asks for another tick. Called for every attempt. */
  public void start() {
    if (state.get() != State.WANTED && state.getAndSet(State.WANTED) == State.PAUSED) {
      timers.context().execute(this::next);
    }
  }

  /** Stops permanently. */
  public void stop() {
    isStopped = true;
    Timer.stop(timer);
  }

  private void next() {
    Timer.stop(timer);
    if (!isStopped) {
      long length = listener.tickLength();
      long lateAt = nanoTime() + 2 * length;
      timer = timers.schedule(() -> tick(lateAt), length);
    }
  }

  private void tick(long lateAt) {
    state.set(State.RUNNING);
    boolean isLate = nanoTime() - lateAt > 0;
    int before = now; // no other thread writes it
    now = isLate ? before : before + 1;
    long pause = isLate ? listener.onLateTick() : listener.onTick();
    if (pause <= 0 || !state.compareAndSet(State.RUNNING, State.PAUSED)) {
      next();
    } else if (pause != UNTIL_STARTED) {
      timer = timers.schedule(this::start, pause);
    }
  }
}
