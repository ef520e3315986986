package dev.rondo.etcd.kv.bulk;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.WriteOutcome;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Thrown when {@code putAll}, {@code getAll} or {@code deleteAll} has failed for some keys. Each
 * key is in one of {@link #done}, {@link #notDone} and {@link #unknown}, once for each time that it
 * was given, unless there are {@linkplain #hasUnreadKeys unread keys}. The keys are not serialized.
 *
 * <p>The code is that of the cause: the failure that has stopped the call, or else the first
 * refusal. The {@link #outcome} is {@code NOT_APPLIED} only if no key at all was written.
 */
public final class BulkException extends EtcdException {
  private static final long serialVersionUID = 1L;

  private final transient Collection<Bytes> done;
  private final transient Collection<Bytes> notDone;
  private final transient Collection<Bytes> unknown;
  private final boolean hasUnreadKeys;
  private final transient Map<Bytes, EtcdException> failures;
  private final transient List<KeyValue> found;

  /** Creates an exception; each value is what the method of its name returns. */
  public BulkException(
      String operation,
      WriteOutcome outcome,
      EtcdException cause,
      Collection<Bytes> done,
      Collection<Bytes> notDone,
      Collection<Bytes> unknown,
      boolean hasUnreadKeys,
      Map<Bytes, EtcdException> failures,
      List<KeyValue> found) {
    super(
        cause.code(),
        outcome,
        Call.of(operation, cause),
        "keys done: "
            + done.size()
            + ", not done: "
            + notDone.size()
            + ", unknown: "
            + unknown.size()
            + (hasUnreadKeys ? ", and the rest of the input was not read; " : "; ")
            + cause.reason(),
        cause);
    this.done = done;
    this.notDone = notDone;
    this.unknown = unknown;
    this.hasUnreadKeys = hasUnreadKeys;
    this.failures = failures;
    this.found = found;
  }

  /**
   * Returns the keys that were written, deleted or read. Like the other two collections, it is
   * packed to save memory: to look up many keys, copy it into a set.
   */
  public Collection<Bytes> done() {
    return done;
  }

  /** Returns the keys that were refused or never sent. */
  public Collection<Bytes> notDone() {
    return notDone;
  }

  /** Returns the keys whose writes may have been applied, or may still be. */
  public Collection<Bytes> unknown() {
    return unknown;
  }

  /**
   * Returns whether the call has stopped before the end of its keys, so that the rest is not done
   * and in none of the collections. A {@code Map} or a {@code Collection} is read to its end,
   * unless its iterator throws an exception. Any other {@code Iterable} is not.
   */
  public boolean hasUnreadKeys() {
    return hasUnreadKeys;
  }

  /** Returns why each key has failed. Keys that were never tried have no entry. */
  public Map<Bytes, EtcdException> failures() {
    return failures;
  }

  /** Returns what {@code getAll} has found for the keys that are done; empty for writes. */
  public List<KeyValue> found() {
    return found;
  }
}
