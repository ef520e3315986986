package dev.rondo.etcd.kv.bulk;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.WriteOutcome;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Thrown when {@code putAll}, {@code getAll} or {@code deleteAll} has failed for some keys. These
 * bulk operations are not atomic, so this exception reports what happened to each key.
 *
 * <p>Each key is listed in {@link #done}, {@link #notDone} or {@link #unknown}, once for each time
 * that it occurs in the input. However, if {@link #hasUnreadKeys} is true, the operation stopped
 * before the end of its input, and the remaining keys are not listed. The keys are not included
 * when this exception is serialized.
 *
 * <p>The cause is the failure that stopped the operation. If the operation ran to the end and only
 * individual keys were rejected, the cause is the first rejection. {@link #code} returns the code
 * of the cause. {@link #outcome} is {@code NOT_APPLIED} only if no key at all was written.
 */
public final class BulkException extends EtcdException {
  private static final long serialVersionUID = 1L;

  private final transient Collection<Bytes> done;
  private final transient Collection<Bytes> notDone;
  private final transient Collection<Bytes> unknown;
  private final boolean hasUnreadKeys;
  private final transient Map<Bytes, EtcdException> failures;
  private final transient List<KeyValue> found;

  /** Creates an exception. Each argument is returned by the accessor of the same name. */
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
   * Returns the keys that were successfully written, deleted or read. To save memory, this
   * collection, {@link #notDone} and {@link #unknown} are stored in a packed form in which {@code
   * contains} is a linear search. To look up many keys, first copy the collection into a set.
   */
  public Collection<Bytes> done() {
    return done;
  }

  /**
   * Returns the keys that were definitely not written, deleted or read, because their requests
   * failed or were never sent.
   */
  public Collection<Bytes> notDone() {
    return notDone;
  }

  /**
   * Returns the keys whose writes have an unknown outcome: etcd may have applied them, may still
   * apply them, or may never apply them.
   */
  public Collection<Bytes> unknown() {
    return unknown;
  }

  /**
   * Returns whether the operation stopped before it had read all of its input. The remaining keys
   * were not sent, and are not listed in {@link #done}, {@link #notDone} or {@link #unknown}.
   *
   * <p>If the input is a {@code Map} or a {@code Collection}, the client reads it to the end even
   * after a failure, so this method returns true only if the iterator threw an exception. Any other
   * {@code Iterable} is not read further once the operation has stopped.
   */
  public boolean hasUnreadKeys() {
    return hasUnreadKeys;
  }

  /**
   * Returns the exception for each key that has failed. Keys that were never tried have no entry.
   */
  public Map<Bytes, EtcdException> failures() {
    return failures;
  }

  /**
   * Returns the key-value pairs that {@code getAll} has found for the keys in {@link #done}. The
   * list is empty for {@code putAll} and {@code deleteAll}.
   */
  public List<KeyValue> found() {
    return found;
  }
}
