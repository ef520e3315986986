package dev.rondo.etcd.simulation.loop;

import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A task of a lane, with its time. */
final class LaneTask extends FutureTask<@Nullable Void> implements ScheduledFuture<@Nullable Void> {
  /** Stands for the next of the tasks that have waited in a stalled lane. */
  static final Runnable CATCH_UP = () -> {};

  private final Lane lane;
  private final long due;
  private final long number;
  private final Runnable action;

  LaneTask(Lane lane, long due, long number, Runnable action) {
    super(action, null);
    this.lane = lane;
    this.due = due;
    this.number = number;
    this.action = action;
  }

  Lane lane() {
    return lane;
  }

  boolean isCatchUp() {
    return action.equals(CATCH_UP);
  }

  long due() {
    return due;
  }

  /** Lets an exception through, so that it fails the simulation. */
  @Override
  public void run() {
    if (!isCancelled()) {
      action.run();
    }
  }

  @Override
  public long getDelay(TimeUnit unit) {
    return unit.convert(due - lane.loop().now(), TimeUnit.NANOSECONDS);
  }

  @Override
  public int compareTo(Delayed other) {
    LaneTask task = (LaneTask) other;
    return due == task.due ? Long.compare(number, task.number) : Long.compare(due, task.due);
  }
}
