package dev.rondo.etcd.balancer.liveness;

import dev.rondo.etcd.balancer.internal.time.Timer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts ticks while attempts are in flight. Late ticks do not count: this process had no CPU time
 * meanwhile, so missing responses prove nothing.
 *
 * <p>Runs in gRPC's synchronization context, except for {@link #now} and {@link #start}.
 */
public final class TickClock {
  private static final long TICK_NANOS = LivenessSettings.TICK.toNanos();

  private final ContextTimers timers;
  private final IntConsumer onTick;
  private final BooleanSupplier isIdle;
  private final AtomicBoolean isRunning = new AtomicBoolean();
  private long lastNanos;
  private @Nullable Timer timer;
  private boolean isStopped;
  private volatile int now;

  /**
   * Creates a clock that stands still.
   *
   * @param onTick is called with each tick that counts
   * @param isIdle whether the clock may pause until the next {@link #start}
   */
  public TickClock(ContextTimers timers, IntConsumer onTick, BooleanSupplier isIdle) {
    this.timers = timers;
    this.onTick = onTick;
    this.isIdle = isIdle;
  }

  /** Returns the current tick. Called on any thread. */
  public int now() {
    return now;
  }

  /** Starts the ticks unless they are running. Called on any thread, for every attempt. */
  public void start() {
    if (!isRunning.get() && isRunning.compareAndSet(false, true)) {
      timers
          .context()
          .execute(
              () -> {
                lastNanos = timers.scheduler().nanoTime();
                next();
              });
    }
  }

  /** Stops permanently. */
  public void stop() {
    isStopped = true;
    Timer.stop(timer);
  }

  private void next() {
    if (!isStopped) {
      timer = timers.schedule(this::tick, LivenessSettings.TICK);
    }
  }

  private void tick() {
    long nanos = timers.scheduler().nanoTime();
    boolean isLate = nanos - lastNanos > 2 * TICK_NANOS;
    lastNanos = nanos;
    if (!isLate) {
      int tick = now + 1;
      now = tick; // no other thread writes it
      onTick.accept(tick);
    }
    if (isIdle.getAsBoolean()) {
      isRunning.set(false);
      if (isIdle.getAsBoolean()) {
        return; // the next attempt starts the ticks again
      }
      if (!isRunning.compareAndSet(false, true)) {
        return; // another thread has started the ticks
      }
    }
    next();
  }
}
