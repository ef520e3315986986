package dev.rondo.etcd.testing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A clock and a scheduler that only advance when a test advances them.
 *
 * <p>They have no thread. {@link #advance} runs the tasks that are due on the calling thread,
 * ordered by time and then by submission, and sets the clock to the time of each task. A task from
 * {@link #execute} is due immediately, but also waits for the next {@code advance}; if it throws,
 * {@code advance} throws as well. Thread-safe, as long as only one thread calls {@code advance}.
 *
 * <p>The clock starts three seconds before {@link Long#MAX_VALUE}, so that code fails early if it
 * compares readings instead of subtracting them.
 */
public final class FakeTime extends AbstractExecutorService implements ScheduledExecutorService {
  private static final long ORIGIN = Long.MAX_VALUE - Duration.ofSeconds(3).toNanos();

  // all guarded by this
  private final PriorityQueue<Task<?>> tasks = new PriorityQueue<>();
  private long elapsed;
  private long submissions;
  private boolean shutDown;

  /** Creates a clock without tasks. */
  public FakeTime() {}

  /**
   * Returns the reading of the clock, which is only meaningful in comparison with another reading.
   */
  public synchronized long nanoTime() {
    return ORIGIN + elapsed;
  }

  /** Returns by how much the clock was advanced in total. */
  public synchronized Duration elapsed() {
    return Duration.ofNanos(elapsed);
  }

  /**
   * Advances the clock and runs the tasks that become due, including those that are submitted by
   * these tasks.
   */
  public void advance(Duration step) {
    long target;
    synchronized (this) {
      target = elapsed + step.toNanos();
    }
    for (Task<?> task = nextUntil(target); task != null; task = nextUntil(target)) {
      task.run();
      task.rethrow();
    }
    synchronized (this) {
      elapsed = Math.max(elapsed, target);
    }
  }

  /** Advances the clock without running a task, as a pause of the process does. */
  public synchronized void skip(Duration pause) {
    elapsed += pause.toNanos();
  }

  /** Runs the tasks that are due, without advancing the clock. */
  public void runDue() {
    advance(Duration.ZERO);
  }

  /** Returns the number of waiting tasks. A periodic task counts once. */
  public synchronized int waiting() {
    return tasks.size();
  }

  /** Returns the time until the next task is due. */
  public synchronized Optional<Duration> untilNext() {
    return Optional.ofNullable(tasks.peek()).map(next -> Duration.ofNanos(next.due - elapsed));
  }

  private synchronized @Nullable Task<?> nextUntil(long target) {
    var next = tasks.peek();
    if (next == null || next.due > target) {
      return null;
    }
    tasks.remove();
    elapsed = Math.max(elapsed, next.due);
    return next;
  }

  @Override
  public void execute(Runnable command) {
    enqueue(new Task<>(Executors.callable(command), 0, 0, true));
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
    return add(new Task<>(Executors.callable(command), unit.toNanos(delay), 0, false));
  }

  @Override
  public <V> ScheduledFuture<V> schedule(Callable<V> callable, long delay, TimeUnit unit) {
    return add(new Task<>(callable, unit.toNanos(delay), 0, false));
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable command, long initialDelay, long period, TimeUnit unit) {
    var task = Executors.callable(command);
    return add(new Task<>(task, unit.toNanos(initialDelay), unit.toNanos(period), false));
  }

  /** Same as a fixed rate, because tasks take no time on this clock. */
  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable command, long initialDelay, long delay, TimeUnit unit) {
    return scheduleAtFixedRate(command, initialDelay, delay, unit);
  }

  private <T extends Task<?>> T add(T task) {
    enqueue(task);
    return task;
  }

  private synchronized void enqueue(Task<?> task) {
    if (shutDown) {
      throw new RejectedExecutionException("the clock was shut down");
    }
    tasks.add(task);
  }

  private synchronized void repeat(Task<?> task) {
    if (!shutDown && !task.isCancelled()) {
      task.due += task.period;
      tasks.add(task);
    }
  }

  private synchronized void remove(Task<?> task) {
    tasks.remove(task);
  }

  @Override
  public synchronized void shutdown() {
    shutDown = true;
    tasks.removeIf(task -> task.period > 0);
  }

  @Override
  public synchronized List<Runnable> shutdownNow() {
    shutDown = true;
    var never = new ArrayList<Runnable>(tasks);
    tasks.clear();
    return never;
  }

  /**
   * Discards all waiting tasks. Without this method, newer JDKs would wait for tasks that never
   * run.
   */
  public void close() {
    shutdownNow();
  }

  @Override
  public synchronized boolean isShutdown() {
    return shutDown;
  }

  @Override
  public synchronized boolean isTerminated() {
    return shutDown && tasks.isEmpty();
  }

  /** Returns immediately, because only {@link #advance} can complete a task. */
  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return isTerminated();
  }

  private final class Task<V> extends FutureTask<V> implements ScheduledFuture<V> {
    private final long number;
    private final long period; // 0 for a single run
    private final boolean fails; // whether advance() throws the failure of the task
    private long due; // guarded by the clock
    private @Nullable Throwable failure; // used by the advancing thread only

    Task(Callable<V> callable, long delay, long period, boolean fails) {
      super(callable);
      synchronized (FakeTime.this) {
        this.number = submissions++;
        this.due = elapsed + Math.max(0, delay);
      }
      this.period = period;
      this.fails = fails;
    }

    @Override
    public void run() {
      if (period == 0) {
        super.run();
      } else if (runAndReset()) {
        repeat(this);
      }
    }

    @Override
    protected void setException(Throwable thrown) {
      failure = thrown;
      super.setException(thrown);
    }

    void rethrow() {
      if (!fails || failure == null) {
        return;
      }
      if (failure instanceof Error error) {
        throw error;
      }
      throw (RuntimeException) failure; // a Runnable throws nothing else
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
      remove(this);
      return super.cancel(mayInterruptIfRunning);
    }

    @Override
    public long getDelay(TimeUnit unit) {
      synchronized (FakeTime.this) {
        return unit.convert(due - elapsed, TimeUnit.NANOSECONDS);
      }
    }

    @Override
    public int compareTo(Delayed other) {
      var task = (Task<?>) other;
      int byTime = Long.compare(due, task.due);
      return byTime != 0 ? byTime : Long.compare(number, task.number);
    }
  }
}
