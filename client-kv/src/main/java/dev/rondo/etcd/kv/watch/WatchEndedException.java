package dev.rondo.etcd.kv.watch;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.Internal;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a watch has ended although the application did not close it. A {@link WatchIterator}
 * throws this exception, and a reactive subscriber receives it in {@code onError}.
 *
 * <p>{@link #end} returns the reason, which also determines the error code:
 *
 * <ul>
 *   <li>{@code COMPACTED} for {@link WatchEnd.Compacted} and {@link WatchEnd.StoreReplaced}
 *   <li>{@code RESPONSE_TOO_LARGE} for {@link WatchEnd.TooLarge}
 *   <li>{@code CLOSED} for {@link WatchEnd.ConnectionClosed}
 *   <li>the code of the underlying failure for {@link WatchEnd.Refused}
 * </ul>
 */
public final class WatchEndedException extends EtcdException {
  private static final long serialVersionUID = 1L;

  private static final String RESYNC_ADVICE =
      "Read the range again and watch from there, or use resyncWhenCompacted() or a cache";

  private final transient WatchEnd end;

  private WatchEndedException(
      WatchEnd end,
      Code code,
      @Nullable String endpoint,
      String detail,
      @Nullable Throwable cause) {
    super(code, WriteOutcome.NOT_APPLIED, new Call("watch", endpoint, 1), detail, cause);
    this.end = end;
  }

  /**
   * Creates the exception for a watch that has ended for the given reason.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public static WatchEndedException of(WatchEnd end) {
    if (end instanceof WatchEnd.Compacted compacted) {
      String detail =
          "revisions before "
              + compacted.revision()
              + " are compacted, so the watch cannot continue. "
              + RESYNC_ADVICE;
      return new WatchEndedException(end, Code.COMPACTED, null, detail, null);
    }
    if (end instanceof WatchEnd.StoreReplaced replaced) {
      String detail =
          "the store was replaced, for example by a restore from a backup, and is at revision "
              + replaced.revision()
              + ". "
              + RESYNC_ADVICE;
      return new WatchEndedException(end, Code.COMPACTED, null, detail, null);
    }
    if (end instanceof WatchEnd.TooLarge tooLarge) {
      String detail =
          "the next message is larger than maxResponseBytes, so the watch cannot continue at"
              + " revision "
              + tooLarge.revision()
              + ". Raise maxResponseBytes";
      return new WatchEndedException(end, Code.RESPONSE_TOO_LARGE, null, detail, null);
    }
    if (end instanceof WatchEnd.Refused refused) {
      EtcdException failure = refused.failure();
      String where = failure.endpoint().orElse(null);
      return new WatchEndedException(
          end, failure.code(), where, "etcd rejected the watch: " + failure.reason(), failure);
    }
    return new WatchEndedException(end, Code.CLOSED, null, "the client was closed", null);
  }

  /** Returns why the watch ended. */
  public WatchEnd end() {
    return end;
  }
}
