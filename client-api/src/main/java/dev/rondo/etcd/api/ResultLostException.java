package dev.rondo.etcd.api;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when an exactly-once write <b>was applied</b>, but its response was lost and cannot be
 * made again: for example, because the previous values were compacted. Do not repeat the write.
 * {@link #succeeded} says whether its comparisons held: if not, a {@code compareAndSet} or {@code
 * putIfAbsent} has changed nothing.
 *
 * <p>To code that does not know this class, it is a write that may have been applied.
 */
public final class ResultLostException extends OutcomeUnknownException {
  private static final long serialVersionUID = 1L;

  private final long revision;
  private final boolean succeeded;

  /**
   * Creates an exception.
   *
   * @param why why the result cannot be made again
   */
  public ResultLostException(
      String operation,
      Revision revision,
      boolean succeeded,
      String why,
      @Nullable Throwable cause) {
    super(
        Code.RESULT_LOST,
        new Call(operation, null, 0),
        what(revision, succeeded) + ", but its result is lost: " + why,
        cause);
    this.revision = revision.value();
    this.succeeded = succeeded;
  }

  private static String what(Revision revision, boolean succeeded) {
    return succeeded
        ? "the write was applied at revision " + revision.value()
        : "its comparison failed at revision "
            + revision.value()
            + ", so only the orElse branch (if any) was executed";
  }

  /** Returns the revision at which the write was applied. */
  public Revision revision() {
    return Revision.of(revision);
  }

  /** Returns which branch was applied: true if all comparisons held, or there were none. */
  public boolean succeeded() {
    return succeeded;
  }
}
