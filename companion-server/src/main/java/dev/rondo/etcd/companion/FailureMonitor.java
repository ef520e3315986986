package dev.rondo.etcd.companion;

import java.io.IOException;
import java.lang.ref.SoftReference;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for a failure after which a cluster cannot go on, and then ends the cluster. Members share
 * the heap and the disk, so the failure of one is that of all.
 *
 * <p>Libraries swallow an {@link OutOfMemoryError} in many places, so this class also watches the
 * heap itself: the JVM clears all soft references before it throws one.
 */
final class FailureMonitor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(FailureMonitor.class);
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long HEAP = Runtime.getRuntime().maxMemory();

  /** The heap counts as full if it has no room for a few of the largest requests. */
  private static final int ROOM_BYTES = (int) Math.min(8 << 20, HEAP / 16);

  /** Large enough to have a region of the G1 collector to itself, which frees only whole ones. */
  private static final int RESERVE_BYTES = (int) Math.min(16 << 20, Math.max(1 << 20, HEAP / 2048));

  private static final int ATTEMPTS = 40;
  private static final String STOPPED = "the cluster has stopped because ";
  private static final String DEAD_LOOP = "an event loop has died";
  private static final String HEAP_IS_FULL =
      STOPPED
          + "the JVM is out of memory with a heap of "
          + (HEAP >> 20)
          + " MiB; increase the heap with -Xmx, or lower the storage quota";

  private final @Nullable Path dataDir;
  private final AtomicReference<byte @Nullable []> reserve =
      new AtomicReference<>(new byte[RESERVE_BYTES]);
  private SoftReference<Object> sentinel = new SoftReference<>(new Object()); // for the thread
  private boolean wasHeapFull; // for the thread
  private volatile @Nullable Throwable cause;
  private volatile @Nullable Thread thread;
  private volatile boolean isClosed;

  FailureMonitor(@Nullable Path dataDir) {
    this.dataDir = dataDir;
  }

  /** Starts the thread that calls the listener after a failure, and then {@code endCluster}. */
  void start(
      BooleanSupplier hasDeadLoop,
      Consumer<? super IllegalStateException> listener,
      Runnable endCluster) {
    var started = new Thread(() -> run(hasDeadLoop, listener, endCluster), "companion-failures");
    started.setDaemon(true);
    thread = started;
    started.start();
  }

  /** Reports a failure; only the first counts. Needs no memory. */
  synchronized void report(Throwable failure) {
    if (cause == null) {
      cause = failure;
      LockSupport.unpark(thread);
    }
  }

  /** Throws the failure if there was one. */
  void check() {
    var failure = cause;
    if (failure != null) {
      throw explain(failure);
    }
  }

  private void run(
      BooleanSupplier hasDeadLoop,
      Consumer<? super IllegalStateException> listener,
      Runnable endCluster) {
    // Created now, while there is memory.
    Runnable notifying = () -> listener.accept(explain(Objects.requireNonNull(cause)));
    while (cause == null && !isClosed) {
      LockSupport.parkNanos(PERIOD_NANOS);
      checkHeapAndLoops(hasDeadLoop);
    }
    reserve.set(null);
    if (!isClosed) {
      try {
        insist(notifying);
      } finally {
        end(endCluster);
      }
    }
  }

  private static void end(Runnable endCluster) {
    try {
      insist(endCluster);
    } catch (IllegalStateException e) {
      log.warn(
          "cannot close the failed cluster completely; some threads may remain until the JVM exits",
          e);
    }
  }

  private void checkHeapAndLoops(BooleanSupplier hasDeadLoop) {
    try {
      boolean hasDied = hasDeadLoop.getAsBoolean(); // first, so that the heap can explain it
      if (sentinel.get() == null) {
        wasHeapFull = true;
        sentinel = new SoftReference<>(new byte[ROOM_BYTES]);
      }
      if (hasDied) {
        report(
            wasHeapFull ? new OutOfMemoryError(DEAD_LOOP) : new IllegalStateException(DEAD_LOOP));
      }
    } catch (OutOfMemoryError e) {
      report(e);
    }
  }

  /** Retries a task for which other threads have left no memory. */
  static void insist(Runnable task) {
    for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
      try {
        task.run();
        return;
      } catch (RuntimeException | Error e) {
        if (!isOutOfMemory(e)) {
          throw e;
        }
        LockSupport.parkNanos(PERIOD_NANOS);
      }
    }
    task.run();
  }

  /** Returns whether a lack of memory is the reason of a failure, directly or not. */
  static boolean isOutOfMemory(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof OutOfMemoryError || isOutOfMemory(failure.getCause()));
  }

  /** Returns an exception whose message explains a failure to the user. */
  IllegalStateException explain(Throwable failure) {
    if (isOutOfMemory(failure)) {
      return new IllegalStateException(HEAP_IS_FULL, failure);
    }
    var reason =
        failure instanceof IOException && dataDir != null
            ? "it cannot write to the data directory "
                + dataDir
                + ": "
                + failure.getMessage()
                + "; check the free disk space and the permissions"
            : "of an internal error (probably a bug in the companion): " + failure;
    return new IllegalStateException(STOPPED + reason, failure);
  }

  /** Does not wait for the thread, whose listener may be waiting for the caller. */
  @Override
  public void close() {
    isClosed = true;
    LockSupport.unpark(thread);
  }
}
