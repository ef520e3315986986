package dev.rondo.etcd.api;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a write was sent, but the client cannot tell whether etcd has applied it or will
 * still apply it. This happens if the connection breaks, if a timeout expires on the server or in
 * the client, or if etcd returns an error that it can also return after applying a write, such as
 * {@link Code#NO_SPACE}.
 *
 * <p>To see whether the write has been applied, read the key. Keep in mind that the write
 * {@linkplain #mayStillBeApplied may still be applied} after your read:
 *
 * <pre>{@code
 * try {
 *   kv.put("orders/17", "paid");
 * } catch (OutcomeUnknownException e) {
 *   if (kv.get("orders/17").filter(it -> it.value().utf8().equals("paid")).isEmpty()) {
 *     throw e; // the write is not visible yet, but etcd may still apply it
 *   }
 * }
 * }</pre>
 *
 * <p>There are three ways to retry a write safely:
 *
 * <ul>
 *   <li>Enable {@link CallSettings.Builder#exactlyOnce}. The client then retries the write, and
 *       etcd applies at most one of the attempts.
 *   <li>If applying the write twice has the same effect as applying it once, enable {@link
 *       CallSettings.Builder#idempotent(boolean)}. The client then retries the write after
 *       transient errors.
 *   <li>Make the write conditional from the first attempt on, and retry it yourself. Read the key's
 *       mod revision once, and send each attempt as a transaction that requires that same mod
 *       revision. Only one attempt can then succeed. Making only the retry conditional is not
 *       enough, because a delayed first attempt could still be applied after the retry.
 * </ul>
 */
public class OutcomeUnknownException extends EtcdException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception. {@code detail} becomes the exception's {@link #reason}. */
  public OutcomeUnknownException(Code code, Call call, String detail, @Nullable Throwable cause) {
    super(code, WriteOutcome.UNKNOWN, call, detail, cause);
  }

  /**
   * Returns whether etcd may still apply a delayed attempt of this write in the future. If this
   * method returns false, reading the key shows the final outcome.
   */
  public boolean mayStillBeApplied() {
    return code() != Code.SLOT_LOST && code() != Code.RESULT_LOST;
  }
}
