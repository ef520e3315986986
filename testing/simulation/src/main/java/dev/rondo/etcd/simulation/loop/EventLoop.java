package dev.rondo.etcd.simulation.loop;

import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The clock of a simulation, and all that waits for it. Used by one thread.
 *
 * <p>Code that blocks calls {@link #runUntil}, so the rest of the simulation goes on above it on
 * the stack. It continues only once that has returned, like a thread that gets its processor back
 * late.
 */
public final class EventLoop {
  /** The clock overflows after three seconds, so that code fails early if it compares readings. */
  private static final long ORIGIN = Long.MAX_VALUE - Duration.ofSeconds(3).toNanos();

  private static final int MAX_TASKS_AT_ONE_TIME = 100_000;
  private static final long FOREVER = Long.MAX_VALUE / 2;

  private final SplittableRandom random;
  private final Trace trace = new Trace();
  private final PriorityQueue<LaneTask> tasks = new PriorityQueue<>();
  private final Set<Lane> stalled = new LinkedHashSet<>();
  private long now;
  private long submissions;
  private int tasksAtThisTime;
  private @Nullable Lane current;
  private @Nullable Throwable failure;

  /** Creates a loop whose every choice follows from {@code seed}. */
  public EventLoop(long seed) {
    this.random = new SplittableRandom(seed);
  }

  /** Returns the nanoseconds since the start. */
  public long now() {
    return now;
  }

  /** Returns the reading of the clock for code that is tested. */
  public long nanoTime() {
    return ORIGIN + now;
  }

  public SplittableRandom random() {
    return random;
  }

  /** Returns true with this probability. */
  public boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  /** Returns one of the choices. */
  public <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Returns a time between two numbers of milliseconds. All orders of magnitude are as likely. */
  public Duration millis(double min, double max) {
    double factor = StrictMath.pow(max / min, random.nextDouble()); // the same on every machine
    return Duration.ofNanos((long) (min * factor * 1e6));
  }

  public Trace trace() {
    return trace;
  }

  /** Adds an event to the trace. Its parts must not change any more. */
  public void note(@Nullable Object... parts) {
    trace.add(now, parts);
  }

  /**
   * Ends the simulation before its next task. Unlike an exception, no callback can swallow that.
   */
  public void fail(Throwable cause) {
    if (failure == null) {
      note("FAILED:", cause);
      failure = cause;
    }
  }

  /** Returns the lane whose task is running; null if it is the test's own code. */
  public @Nullable Lane current() {
    return current;
  }

  /** Returns how many tasks and timers all lanes have been given so far. */
  public long submissions() {
    return submissions;
  }

  LaneTask add(Lane lane, long delay, Runnable action) {
    LaneTask task =
        new LaneTask(lane, now + Math.min(Math.max(0, delay), FOREVER), submissions++, action);
    tasks.add(task);
    return task;
  }

  void stalled(Lane lane) {
    stalled.add(lane);
  }

  /** Lets the lanes go on that are no longer stalled, in any order. Call it when a fault ends. */
  public void wake() {
    List<Lane> waking = List.copyOf(stalled);
    stalled.clear();
    waking.forEach(lane -> lane.catchUpAfter(millis(0.001, 2)));
  }

  /**
   * Runs tasks until the condition holds, but for no longer than {@code limit}.
   *
   * @return whether the condition holds
   * @throws AssertionError if the simulation has {@linkplain #fail failed}
   */
  public boolean runUntil(BooleanSupplier condition, Duration limit) {
    long end = now + Math.min(Timer.nanos(limit), FOREVER);
    while (failure == null && !condition.getAsBoolean()) {
      LaneTask next = tasks.peek();
      if (next == null || next.due() > end) {
        now = Math.max(now, end);
        break;
      }
      run(tasks.remove());
    }
    if (failure != null) {
      throw new AssertionError(failure.getMessage(), failure);
    }
    return condition.getAsBoolean();
  }

  private void run(LaneTask task) {
    if (task.isCancelled()) {
      return;
    }
    tasksAtThisTime = task.due() > now ? 0 : tasksAtThisTime + 1;
    if (tasksAtThisTime > MAX_TASKS_AT_ONE_TIME) {
      fail(new AssertionError(task.lane() + " spins: tasks follow each other, and no time passes"));
    }
    now = Math.max(now, task.due());
    Lane blocked = current;
    current = task.lane();
    try {
      task.lane().run(task);
    } catch (RuntimeException | Error e) {
      fail(e);
    } finally {
      current = blocked;
    }
  }
}
