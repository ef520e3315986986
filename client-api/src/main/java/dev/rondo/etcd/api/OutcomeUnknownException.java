package dev.rondo.etcd.api;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a write was sent, but the client cannot know whether it was or will be applied: the
 * connection broke, a timeout expired on the server or the client, or etcd sent an error that it
 * also sends for applied writes, such as {@link Code#NO_SPACE}.
 *
 * <p>To find out, read the key. To retry safely, use a transaction that compares the key's
 * revision. If applying a write twice has the same effect as applying it once, set {@link
 * CallSettings.Builder#idempotent(boolean)}, and the client retries it after transient errors. With
 * {@link CallSettings.Builder#exactlyOnce}, the client finds out by itself.
 */
public class OutcomeUnknownException extends EtcdException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception; see {@link EtcdException}. */
  public OutcomeUnknownException(Code code, Call call, String detail, @Nullable Throwable cause) {
    super(code, WriteOutcome.UNKNOWN, call, detail, cause);
  }

  /** Returns whether a late attempt may yet be applied. If not, a read shows the final outcome. */
  public boolean mayStillBeApplied() {
    return code() != Code.SLOT_LOST && code() != Code.RESULT_LOST;
  }
}
