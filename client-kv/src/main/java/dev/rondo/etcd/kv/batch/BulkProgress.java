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

/** What has become of the keys of a {@link BulkCall}. Not safe for use by many threads. */
final class BulkProgress {
  /** So many refusals are no longer the fault of single keys. */
  private static final int MAX_REFUSALS = 1000;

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
    if (!isAboutKey(failure) || failures.size() >= MAX_REFUSALS) {
      stop(failure);
    } else if (cause == null) {
      cause = failure;
    }
  }

  void invalid(Bytes key, IllegalArgumentException why) {
    failed(key, notApplied(Code.INVALID_ARGUMENT, String.valueOf(why.getMessage()), why));
  }

  /** Stops because the iterator has thrown an exception, whose message may have a value. */
  void unreadable(Exception thrown) {
    stop(
        notApplied(
            Code.INVALID_ARGUMENT,
            "iterating over the input threw " + thrown.getClass().getName(),
            thrown));
  }

  void cancelled() {
    stop(notApplied(Code.CANCELLED, "interrupted", null));
  }

  private EtcdException notApplied(Code code, String detail, @Nullable Throwable why) {
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, operation, detail, why);
  }

  private static boolean isAboutKey(EtcdException failure) {
    return switch (failure.code()) {
      case PERMISSION_DENIED, KEY_NOT_FOUND, REQUEST_TOO_LARGE, RESPONSE_TOO_LARGE ->
          failure.outcome() == WriteOutcome.NOT_APPLIED;
      default -> false;
    };
  }

  /** Notes why no more keys are sent, unless there is a reason already. */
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
