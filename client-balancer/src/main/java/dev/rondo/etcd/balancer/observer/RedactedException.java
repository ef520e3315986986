package dev.rondo.etcd.balancer.observer;

import dev.rondo.etcd.api.DecodingException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the place of an exception in the log, if the exception's message may quote a stored value.
 * It has the class names and stack traces of the original, its causes and its suppressed
 * exceptions, up to 20 in all, but none of their messages, except for the message of a {@link
 * DecodingException}, which never has a value. Rondo and its integrations log the exceptions of
 * codecs, and of listeners that receive stored values, in this form.
 *
 * <p>To see the messages, set the logger {@code rondo.unredacted} to TRACE. That logger prints
 * nothing while its parent {@code rondo} is at TRACE too, so a level that it merely inherits never
 * reveals a value.
 */
public final class RedactedException extends Exception {
  private static final long serialVersionUID = 1L;

  // Outside dev.rondo, so that the logger can be enabled while dev.rondo is at TRACE.
  private static final Logger UNREDACTED = LoggerFactory.getLogger("rondo.unredacted");
  private static final Logger PARENT = LoggerFactory.getLogger("rondo");
  private static final String ADVICE =
      " (messages are omitted, because they may quote stored values; to see them, set the logger"
          + " rondo.unredacted to TRACE)";

  /** Limits the copy, because a stored value can make a parser nest thousands of exceptions. */
  private static final int MAX_EXCEPTIONS = 20;

  private RedactedException(Throwable original, String advice, Set<Throwable> seen) {
    // A DecodingException is itself a codec's exception in redacted form, and identifies the key.
    super(
        (original instanceof DecodingException ? original : original.getClass().getName())
            + advice);
    setStackTrace(original.getStackTrace());
    seen.add(original);
    Throwable cause = original.getCause();
    if (cause != null && isCopied(cause, seen)) {
      initCause(new RedactedException(cause, "", seen));
    }
    for (Throwable suppressed : original.getSuppressed()) {
      if (isCopied(suppressed, seen)) {
        addSuppressed(new RedactedException(suppressed, "", seen));
      }
    }
  }

  private static boolean isCopied(Throwable nested, Set<Throwable> seen) {
    return seen.size() < MAX_EXCEPTIONS && !seen.contains(nested); // causes may form a cycle
  }

  /**
   * Returns the exception to log instead of {@code thrown}. If the logger {@code rondo.unredacted}
   * is enabled, this method also logs {@code thrown} there in full.
   */
  public static RedactedException forLog(Throwable thrown) {
    Objects.requireNonNull(thrown, "thrown");
    // SLF4J does not tell whether a level is inherited. But if it is, the parent has it too.
    if (UNREDACTED.isTraceEnabled() && !PARENT.isTraceEnabled()) {
      UNREDACTED.trace("the whole exception of the next warning on this thread", thrown);
    }
    return new RedactedException(
        thrown, ADVICE, Collections.newSetFromMap(new IdentityHashMap<>()));
  }
}
