package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResultLostException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.kv.bulk.BulkException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the outcome for each key of a {@link BulkCall}, decides when the call must stop, and
 * builds the {@link BulkException}. Not thread-safe.
 */
final class BulkProgress {
  /**
   * The number of rejected keys at which the call stops. With this many rejections, the problem is
   * unlikely to be specific to individual keys.
   */
  private static final int MAX_REJECTED_KEYS = 1000;

  private final String operation;
  private final PackedKeys done = new PackedKeys();
  private final PackedKeys notDone = new PackedKeys();
  private final PackedKeys unknown = new PackedKeys();
  private final Map<Bytes, EtcdException> failures = new LinkedHashMap<>();
  private @Nullable EtcdException cause;
  private boolean isStopped;

  BulkProgress(String operation) {
    this.operation = operation;
  }

  void done(Bytes key) {
    done.add(key);
  }

  void neverSent(Bytes key) {
    notDone.add(key);
  }

  void failed(Bytes key, EtcdException failure) {
    if (failure instanceof ResultLostException) {
      done.add(key);
    } else {
      (failure.outcome() == WriteOutcome.UNKNOWN ? unknown : notDone).add(key);
    }
    failures.put(key, failure);
    if (!isKeySpecific(failure) || failures.size() >= MAX_REJECTED_KEYS) {
      stop(failure);
    } else if (cause == null) {
      cause = failure;
    }
  }

  void invalid(Bytes key, IllegalArgumentException why) {
    failed(key, notApplied(Code.INVALID_ARGUMENT, String.valueOf(why.getMessage()), why));
  }

  /**
   * Stops the call because the application's iterator has thrown an exception. Only the exception's
   * class is quoted, because its message may contain a value.
   */
  void unreadable(Exception thrown) {
    stop(
        notApplied(
            Code.INVALID_ARGUMENT,
            "iterating over the input threw "
                + thrown.getClass().getName()
                + "; see this exception's causes",
            thrown));
  }

  void cancelled() {
    stop(notApplied(Code.CANCELLED, "interrupted", null));
  }

  private EtcdException notApplied(Code code, String detail, @Nullable Throwable why) {
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, operation, detail, why);
  }

  private static boolean isKeySpecific(EtcdException failure) {
    return switch (failure.code()) {
      case PERMISSION_DENIED, KEY_NOT_FOUND, REQUEST_TOO_LARGE, RESPONSE_TOO_LARGE ->
          failure.outcome() == WriteOutcome.NOT_APPLIED;
      default -> false;
    };
  }

  /**
   * Stops the call from sending further keys. If this method is called more than once, the first
   * reason is kept.
   */
  void stop(EtcdException reason) {
    if (!isStopped) {
      isStopped = true;
      cause = reason;
    }
  }

  boolean isStopped() {
    return isStopped;
  }

  /** Throws a {@link BulkException} if anything has failed. */
  void check(boolean isWrite, boolean hasAllKeys, Supplier<List<KeyValue>> found) {
    if (cause != null) {
      boolean mayHaveWritten = isWrite && !(done.isEmpty() && unknown.isEmpty());
      throw new BulkException(
          operation,
          mayHaveWritten ? WriteOutcome.UNKNOWN : WriteOutcome.NOT_APPLIED,
          cause,
          done.toCollection(),
          notDone.toCollection(),
          unknown.toCollection(),
          !hasAllKeys,
          Collections.unmodifiableMap(failures),
          found.get());
    }
  }
}
