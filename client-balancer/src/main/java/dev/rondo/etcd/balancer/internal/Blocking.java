package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Blocks the caller's thread until an asynchronous call has finished. The blocking methods of all
 * clients use this class.
 */
public final class Blocking {
  /**
   * Limits how long a caller keeps waiting after the call's deadline has passed. The call normally
   * fails by itself at its deadline, but it cannot do so if the threads that should fail it are
   * blocked.
   */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private Blocking() {}

  /**
   * Waits for {@code future} and returns its result. If the future belongs to a call with a
   * deadline, the wait ends shortly after that deadline at the latest. If the thread is
   * interrupted, the call is cancelled, and the interrupt status stays set.
   *
   * @throws EtcdException if the call failed or the thread was interrupted. The exception has the
   *     stack trace of the calling thread.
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
          "the deadline has expired, but gRPC did not end the call: the client is overloaded, or"
              + " one of its threads is blocked. Check the rate of calls and the CPU time of the"
              + " process, and take a thread dump to see whether an interceptor blocks",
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
      // Read the deadline again: the operation may have started its next call during the wait.
      if (!future.isDone() && left <= 0 && ((Awaited) future).nanosLeft() <= 0) {
        throw new TimeoutException();
      }
    }
    return future.get();
  }

  /**
   * Returns the exception to throw when the caller has stopped waiting for {@code future} and has
   * cancelled it. {@code code} and {@code detail} say why. The call may have completed at the same
   * moment, but its result is not returned in that case either.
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

  /**
   * Implemented by the futures of Rondo's calls. Tells a waiting caller how long to wait, and what
   * may have happened to the request if the caller stops waiting.
   */
  public interface Awaited {
    /**
     * Returns the scheduler whose clock times the caller's wait, or null if the caller should wait
     * without a time limit.
     */
    default @Nullable Scheduler scheduler() {
      return null;
    }

    /** Returns the exception for a caller that has stopped waiting for this future. */
    EtcdException abandoned(Code code, String detail, Throwable cause);

    /**
     * Returns whether a request may have reached a server, even if the server then rejected it.
     * Call this method only after the future is done.
     */
    default boolean wasSent() {
      return true;
    }

    /**
     * Returns whether etcd may still apply an earlier, failed attempt of this call, although a
     * later attempt has succeeded.
     */
    default boolean mayBeRepeated() {
      return false;
    }

    /** Cancels this future if no request has left this process, and returns whether it did. */
    default boolean cancelIfUnsent() {
      return false;
    }

    /**
     * Returns the time until the call's deadline, or {@link Long#MAX_VALUE} if the future has no
     * deadline of its own.
     */
    default long nanosLeft() {
      return Long.MAX_VALUE;
    }
  }
}
