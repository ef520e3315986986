package dev.rondo.etcd.api;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when an {@linkplain CallSettings.Builder#exactlyOnce exactly-once write} <b>was
 * applied</b>, but its response was lost and the client cannot reconstruct it. This happens, for
 * example, if the previous values that the response would contain have been compacted. Do not
 * repeat the write.
 *
 * <p>{@link #succeeded} tells whether the write's comparisons held. If they did not, a {@code
 * compareAndSet} or {@code putIfAbsent} has changed nothing.
 *
 * <p>This class extends {@link OutcomeUnknownException}, so code that does not handle it separately
 * treats the write as one that may have been applied.
 */
public final class ResultLostException extends OutcomeUnknownException {
  private static final long serialVersionUID = 1L;

  private final long revision;
  private final boolean succeeded;

  /**
   * Creates an exception.
   *
   * @param why the reason why the client cannot reconstruct the result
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
        what(revision, succeeded)
            + ", but its result is lost: "
            + why
            + ". Read the keys instead of repeating the call",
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

  /**
   * Returns true if all comparisons of the write held, or if it had none. Returns false if a
   * comparison failed, in which case etcd executed the {@code orElse} branch.
   */
  public boolean succeeded() {
    return succeeded;
  }
}
