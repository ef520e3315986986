package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Waits for calls on the caller's thread. All blocking methods use this class. */
public final class Blocking {
  /**
   * How long to wait after the deadline, in case the threads that should end the call are blocked.
   */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private Blocking() {}

  /**
   * Waits for {@code future}, until shortly after the deadline of its call. If the thread is
   * interrupted, the call is cancelled, and the interrupt status stays set.
   *
   * @throws EtcdException if the call failed or the thread was interrupted; its stack trace is that
   *     of this thread
   */
  public static <T> T await(CompletableFuture<T> future) {
    try {
      return get(future);
    } catch (InterruptedException e) {
      future.cancel(true);
      Thread.currentThread().interrupt();
      throw abandoned(future, Code.CANCELLED, "interrupted", e);
    } catch (TimeoutException e) {
      future.cancel(true);
      throw abandoned(
          future,
          Code.DEADLINE_EXCEEDED,
          "the deadline has expired, but gRPC did not end the call: one of its threads may be blocked",
          e);
    } catch (CancellationException e) {
      throw abandoned(future, Code.CANCELLED, "the call was cancelled", e);
    } catch (ExecutionException e) {
      throw unwrap(Objects.requireNonNull(e.getCause()));
    }
  }

  private static <T> T get(CompletableFuture<T> future)
      throws InterruptedException, ExecutionException, TimeoutException {
    Scheduler scheduler = future instanceof Awaited awaited ? awaited.scheduler() : null;
    while (scheduler != null && !future.isDone()) {
      long left = ((Awaited) future).nanosLeft();
      scheduler.await(future, left > 0 ? Duration.ofNanos(left) : GRACE);
      // A chained call may have started meanwhile.
      if (!future.isDone() && left <= 0 && ((Awaited) future).nanosLeft() <= 0) {
        throw new TimeoutException();
      }
    }
    return future.get();
  }

  /**
   * Returns the exception for a future that the caller has cancelled for this reason. The call may
   * have ended at the same moment. Its result can then no longer be returned.
   */
  public static EtcdException abandoned(
      CompletableFuture<?> future, Code code, String detail, Throwable cause) {
    return future instanceof Awaited call
        ? call.abandoned(code, detail, cause)
        : EtcdException.of(code, WriteOutcome.UNKNOWN, "call", detail, cause);
  }

  private static RuntimeException unwrap(Throwable cause) {
    if (cause instanceof Error error) {
      throw error;
    }
    RuntimeException thrown =
        cause instanceof RuntimeException known ? known : new CompletionException(cause);
    thrown.setStackTrace(withoutThisClass());
    return thrown;
  }

  /**
   * Returns the caller's stack trace, which is more useful than that of the thread that received
   * the response.
   */
  private static StackTraceElement[] withoutThisClass() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames
                    .dropWhile(frame -> frame.getClassName().equals(Blocking.class.getName()))
                    .map(StackWalker.StackFrame::toStackTraceElement)
                    .toArray(StackTraceElement[]::new));
  }

  /** A future that creates the exception for a caller that has stopped waiting. */
  public interface Awaited {
    /** Returns the scheduler on whose clock the caller waits; null to wait without a limit. */
    default @Nullable Scheduler scheduler() {
      return null;
    }

    /** Returns the exception for the caller. */
    EtcdException abandoned(Code code, String detail, Throwable cause);

    /**
     * Returns whether a request may have reached a server, even if that refused it. To be called
     * once the future is done.
     */
    default boolean wasSent() {
      return true;
    }

    /**
     * Returns whether a failed attempt may still be applied, although a later one has succeeded.
     */
    default boolean mayBeRepeated() {
      return false;
    }

    /** Cancels this future if no request has left this process, and returns whether it did. */
    default boolean cancelIfUnsent() {
      return false;
    }

    /**
     * Returns the time until the deadline; {@link Long#MAX_VALUE} if the future has no deadline of
     * its own.
     */
    default long nanosLeft() {
      return Long.MAX_VALUE;
    }
  }
}
