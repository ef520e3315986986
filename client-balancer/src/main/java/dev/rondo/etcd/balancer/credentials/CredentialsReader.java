package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads credentials from a supplier that may block or throw. The supplier runs on an executor that
 * allows blocking.
 *
 * <p>A read completes only when the supplier returns, even after the {@link #TIMEOUT}. Because the
 * next read does not start before then, a supplier that hangs occupies only one thread, not one
 * thread per login.
 */
final class CredentialsReader<T> {
  /** How long a supplier may run before its thread is interrupted. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** How long a read must have been running to be reported as the cause of a call's timeout. */
  private static final Duration OVERDUE = Duration.ofSeconds(1);

  private static final Logger log = ConnectionLog.get();

  private final Supplier<T> supplier;
  private final Executor threads;
  private final Scheduler scheduler;
  private @Nullable Thread reading; // guarded by this
  private long readingSince; // guarded by this
  private boolean isClosed; // guarded by this

  CredentialsReader(Supplier<T> supplier, Executor threads, Scheduler scheduler) {
    this.supplier = supplier;
    this.threads = threads;
    this.scheduler = scheduler;
  }

  /**
   * Starts a read. The previous read must have completed. If the supplier throws, the future fails
   * with {@link Code#UNAUTHENTICATED}.
   */
  CompletableFuture<T> read() {
    return CompletableFuture.supplyAsync(this::readNow, threads);
  }

  private T readNow() {
    Timer timer = begin();
    try {
      return supplier.get();
    } catch (Throwable e) {
      throw unreadable(e);
    } finally {
      end(timer);
    }
  }

  private synchronized Timer begin() {
    if (isClosed) {
      throw new RejectedExecutionException("the client was closed");
    }
    Timer timer = scheduler.after(TIMEOUT, this::timedOut);
    reading = Thread.currentThread();
    readingSince = scheduler.nanoTime();
    return timer;
  }

  /**
   * Returns whether the current read has been running for long enough to be the likely cause of a
   * call's timeout.
   */
  synchronized boolean isOverdue() {
    return reading != null && scheduler.since(readingSince).compareTo(OVERDUE) >= 0;
  }

  private synchronized void end(Timer timer) {
    timer.cancel();
    reading = null;
    Thread.interrupted(); // clear any interrupt, which was meant only for the supplier
  }

  /**
   * Converts a supplier's exception to an {@link EtcdException}. The result has the class name and
   * the stack trace of the original, but not its message, which may contain a secret. Only the
   * message of an {@link InvalidCredentialsException} is known to be safe, and is kept.
   */
  private static EtcdException unreadable(Throwable thrown) {
    String reason =
        thrown instanceof InvalidCredentialsException
            ? thrown.getMessage()
            : "the supplier threw " + thrown.getClass().getName() + "; correct the supplier";
    EtcdException failure =
        EtcdException.of(
            Code.UNAUTHENTICATED,
            WriteOutcome.NOT_APPLIED,
            "login",
            "cannot read the credentials: " + reason,
            null);
    failure.setStackTrace(thrown.getStackTrace());
    return failure;
  }

  private void timedOut() {
    log.warn(
        "the credentials were not read within {}; interrupting the read."
            + " Check why the supplier or file given to userFrom(...) or tokenFrom(...) blocks",
        DurationText.of(TIMEOUT));
    interrupt();
  }

  private synchronized void interrupt() {
    if (reading != null) {
      reading.interrupt();
    }
  }

  /** Interrupts the current read, and rejects all later reads. */
  synchronized void close() {
    isClosed = true;
    interrupt();
  }
}
