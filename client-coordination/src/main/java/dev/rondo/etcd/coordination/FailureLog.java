package dev.rondo.etcd.coordination;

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
 * Logs failures of leader tasks, loss listeners and election attempts, with a stack trace only
 * where it helps. An etcd error that the state of the cluster explains, such as a timeout, is
 * logged as a single line. Any other failure gets its stack trace. So does any failure that
 * involves an application exception, whether as the wrapper, the cause or a suppressed exception.
 */
final class FailureLog {
  private FailureLog() {}

  /** Logs {@code thrown} as a warning. */
  static void warn(Logger log, String message, Throwable thrown) {
    Throwable failure = unwrapped(thrown);
    if (failure instanceof EtcdException known && isExpected(known.code()) && hidesNothing(known)) {
      log.warn("{}: {}", message, failure.toString());
    } else {
      log.warn(message, thrown);
    }
  }

  /**
   * Returns whether {@code thrown} merely reports an interrupt, a cancellation or a closed client,
   * with no application exception attached.
   */
  static boolean isOnlyStop(Throwable thrown) {
    Throwable failure = unwrapped(thrown);
    return (failure instanceof InterruptedException && hidesNothing(failure))
        || isOnly(Code.CANCELLED, thrown)
        || isOnly(Code.CLOSED, thrown);
  }

  /**
   * Returns whether {@code thrown} merely reports that a call failed with this code, with no
   * application exception attached.
   */
  static boolean isOnly(Code code, Throwable thrown) {
    return unwrapped(thrown) instanceof EtcdException known
        && known.code() == code
        && hidesNothing(known);
  }

  /**
   * Returns the cause of {@code thrown} if {@code thrown} only wraps a future's failure or an
   * {@code InterruptedException}, and has neither its own message nor suppressed exceptions.
   * Otherwise returns {@code thrown}.
   */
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
   * Returns whether no application exception is attached to {@code failure}, so that omitting the
   * stack trace hides nothing. The client itself attaches earlier attempts as suppressed
   * exceptions, and network errors as causes, and those do not count. But the cause of {@code
   * CANCELLED} may come from an interceptor, and the cause of {@code GUARD_FAILED} may come from
   * the task of {@code Election.lead}.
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
