package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.limits.LivenessSettings;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts ticks while a response is due. Late ticks do not count: this process had no CPU time
 * meanwhile, so missing responses prove nothing.
 *
 * <p>Runs in gRPC's synchronization context, except for {@link #now}, {@link #nanoTime} and {@link
 * #start}.
 */
public final class TickClock {
  private final ContextTimers timers;
  private final Supplier<Duration> interval;
  private final IntConsumer onTick;
  private final BooleanSupplier isIdle;
  private final AtomicBoolean isRunning = new AtomicBoolean();
  private long lateAt; // for the next tick
  private @Nullable Timer timer;
  private boolean isStopped;
  private volatile int now;

  /**
   * Creates a clock that stands still, with ticks of {@link LivenessSettings#TICK}.
   *
   * @param onTick is called with each tick that counts
   * @param isIdle whether the clock may pause until the next {@link #start}
   */
  public TickClock(ContextTimers timers, IntConsumer onTick, BooleanSupplier isIdle) {
    this(timers, () -> LivenessSettings.TICK, onTick, isIdle);
  }

  /** Creates a clock whose ticks vary in length. */
  public TickClock(
      ContextTimers timers,
      Supplier<Duration> interval,
      IntConsumer onTick,
      BooleanSupplier isIdle) {
    this.timers = timers;
    this.interval = interval;
    this.onTick = onTick;
    this.isIdle = isIdle;
  }

  /** Returns the current tick. Called on any thread. */
  public int now() {
    return now;
  }

  /** Returns the time in the ticks that have counted since this one. Called on any thread. */
  public long since(int tick) {
    return (now - tick) * TICK;
  }

  /** Returns the reading of the clock behind the ticks. Called on any thread. */
  public long nanoTime() {
    return timers.scheduler().nanoTime();
  }

  /** Starts the ticks unless they are running. Called on any thread, for every attempt. */
  public void start() {
    if (!isRunning.get() && isRunning.compareAndSet(false, true)) {
      timers.context().execute(this::next);
    }
  }

  /** Stops permanently. */
  public void stop() {
    isStopped = true;
    Timer.stop(timer);
  }

  private void next() {
    if (!isStopped) {
      Duration length = interval.get();
      lateAt = nanoTime() + 2 * length.toNanos();
      timer = timers.schedule(this::tick, length);
    }
  }

  private void tick() {
    boolean isLate = nanoTime() - lateAt > 0;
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
