package dev.rondo.etcd.companion.consensus.ratis;

import dev.rondo.etcd.companion.consensus.KnownLeader;
import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Reports changes of leadership, because Ratis does not report all of them. Also makes a leader
 * resign if it has had no response from a majority for an election timeout. This replaces the check
 * of Ratis, which counts pauses of the JVM, and runs only when nothing else happens: a leader that
 * is disconnected together with a learner or a minority, and still receives entries, would never
 * resign.
 */
final class LeadershipMonitor implements AutoCloseable {
  private final Supplier<KnownLeader> leadership;
  private final Consumer<KnownLeader> listener;
  private final LongPredicate hasQuorumWithin;
  private final Runnable resign;
  private final long periodNanos;
  private final long quorumTimeoutNanos;
  private final ScheduledThreadPoolExecutor clock;

  private KnownLeader last =
      new KnownLeader(0, KnownLeader.NONE, false); // by the clock's thread only
  private long lastTick;
  private long trustedSince;

  /**
   * @param hasQuorumWithin whether a majority has responded within that many milliseconds
   * @param patience how long a leader may go without responses from a majority
   */
  LeadershipMonitor(
      String name,
      Supplier<KnownLeader> leadership,
      Consumer<KnownLeader> listener,
      LongPredicate hasQuorumWithin,
      Runnable resign,
      Duration period,
      Duration patience) {
    this.leadership = leadership;
    this.listener = listener;
    this.hasQuorumWithin = hasQuorumWithin;
    this.resign = resign;
    this.periodNanos = period.toNanos();
    this.quorumTimeoutNanos = patience.toNanos();
    clock =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              var thread = new Thread(task, name + "-leadership");
              thread.setDaemon(true);
              return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());
    clock.setRemoveOnCancelPolicy(true);
    clock.prestartCoreThread(); // here: a Ratis thread would add it to its own thread group
  }

  void start() {
    lastTick = System.nanoTime();
    var unused = clock.scheduleWithFixedDelay(this::tick, 0, periodNanos, TimeUnit.NANOSECONDS);
  }

  /** Checks the leadership soon, on the monitor's thread. */
  void checkSoon() {
    clock.execute(this::check);
  }

  /**
   * Runs a short task after a delay, unless the monitor is closed before. The returned action
   * cancels the task.
   */
  Runnable later(Duration delay, Runnable task) {
    var scheduled = clock.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> scheduled.cancel(false);
  }

  private void check() {
    var now = leadership.get();
    if (!now.equals(last)) {
      if (now.term() != last.term() || now.leads() != last.leads()) {
        trustedSince = System.nanoTime();
      }
      last = now;
      listener.accept(now);
    }
  }

  private void tick() {
    check();
    long now = System.nanoTime();
    boolean stoodStill = now - lastTick > quorumTimeoutNanos / 2;
    lastTick = now;
    if (stoodStill || !last.leads()) {
      trustedSince = now; // the process may have been paused, with all members
    } else if (now - trustedSince > quorumTimeoutNanos
        && !hasQuorumWithin.test(TimeUnit.NANOSECONDS.toMillis(quorumTimeoutNanos))) {
      trustedSince = now;
      resign.run();
    }
  }

  @Override
  public void close() {
    clock.shutdownNow();
  }
}
