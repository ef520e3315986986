package dev.rondo.etcd.benchmarks.rondo;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends single events to all watches of a prefix in turn, at a fixed total rate. */
final class PacedWatches {
  private final ByteString prefix;
  private final int eventsPerSecond;
  private final List<CannedWatch> watches = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService clock =
      Executors.newSingleThreadScheduledExecutor(PacedWatches::daemon);
  private @Nullable Future<?> timer; // runs while there are watches; guarded by this
  private int turn; // used only by the timer

  PacedWatches(String prefix, int eventsPerSecond) {
    this.prefix = ByteString.copyFromUtf8(prefix);
    this.eventsPerSecond = eventsPerSecond;
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "paced-watches");
    thread.setDaemon(true);
    return thread;
  }

  /** Adds a watch, if its key has the prefix. */
  synchronized void offer(CannedWatch watch) {
    if (!watch.key().startsWith(prefix)) {
      return;
    }
    watches.add(watch);
    if (timer == null) {
      timer =
          clock.scheduleAtFixedRate(
              this::sendNext, 0, 1_000_000 / eventsPerSecond, TimeUnit.MICROSECONDS);
    }
  }

  synchronized void remove(CannedWatch watch) {
    watches.remove(watch);
    if (watches.isEmpty() && timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  private void sendNext() {
    Object[] all = watches.toArray();
    if (all.length > 0) {
      turn = (turn + 1) % all.length;
      ((CannedWatch) all[turn]).send(1);
    }
  }
}
