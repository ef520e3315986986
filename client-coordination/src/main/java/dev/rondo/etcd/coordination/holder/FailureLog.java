package dev.rondo.etcd.coordination.holder;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.Connection;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Logs a failure that the state of the cluster explains in one line, and any other with its stack
 * trace. An exception of the application always gets its stack trace, whether it wraps an exception
 * of the client, is the cause of one, or is suppressed by one.
 */
public final class FailureLog {
  private FailureLog() {}

  /** Logs {@code thrown} as a warning. */
  public static void warn(Logger log, String message, Throwable thrown) {
    Throwable failure = unwrapped(thrown);
    if (failure instanceof EtcdException known && isExpected(known.code()) && hidesNothing(known)) {
      log.warn("{}: {}", message, failure.toString());
    } else {
      log.warn(message, thrown);
    }
  }

  /** Returns whether {@code thrown} only shows that a thread was interrupted or a client closed. */
  public static boolean isOnlyStop(Throwable thrown) {
    Throwable failure = unwrapped(thrown);
    return (failure instanceof InterruptedException && hidesNothing(failure))
        || isOnly(Code.CANCELLED, thrown)
        || isOnly(Code.CLOSED, thrown);
  }

  /** Returns whether {@code thrown} only shows that a call has failed with this code. */
  public static boolean isOnly(Code code, Throwable thrown) {
    return unwrapped(thrown) instanceof EtcdException known
        && known.code() == code
        && hidesNothing(known);
  }

  /** Removes the wrapper of a future, or one around an interrupt, if the wrapper adds nothing. */
  private static Throwable unwrapped(Throwable thrown) {
    Throwable cause = thrown.getCause();
    boolean isWrapper =
        thrown instanceof CompletionException
            || thrown instanceof ExecutionException
            || cause instanceof InterruptedException;
    if (cause == null || !isWrapper || thrown.getSuppressed().length > 0) {
      return thrown;
    }
    boolean isOfProxy =
        thrown instanceof UndeclaredThrowableException && thrown.getMessage() == null;
    return isOfProxy || cause.toString().equals(thrown.getMessage()) ? cause : thrown;
  }

  /**
   * Returns whether no exception of the application is attached to {@code failure}. The client
   * itself attaches earlier attempts as suppressed exceptions, and network errors as causes. But
   * the cause of {@code CANCELLED} may come from an interceptor, and that of {@code GUARD_FAILED}
   * from the task of {@code Election.lead}.
   */
  private static boolean hidesNothing(Throwable failure) {
    if (!(failure instanceof EtcdException known)) {
      return (failure instanceof InterruptedException || failure instanceof CancellationException)
          && failure.getSuppressed().length == 0;
    }
    Throwable cause = known.getCause();
    boolean mayWrapUserCode = known.code() == Code.CANCELLED || known.code() == Code.GUARD_FAILED;
    return Stream.of(known.getSuppressed()).allMatch(FailureLog::isEarlierAttempt)
        && (cause == null || !mayWrapUserCode || hidesNothing(cause));
  }

  private static boolean isEarlierAttempt(Throwable suppressed) {
    return suppressed.getClass().getName().startsWith(Connection.class.getPackageName() + ".");
  }

  private static boolean isExpected(Code code) {
    return switch (code) {
      case GUARD_FAILED,
          LEASE_NOT_FOUND,
          SLOT_LOST,
          RESULT_LOST,
          NO_SPACE,
          AUTH_FAILED,
          CLUSTER_ID_MISMATCH,
          CANCELLED,
          CLOSED ->
          true;
      default -> code.category() == Code.Category.RETRY_LATER;
    };
  }
}
