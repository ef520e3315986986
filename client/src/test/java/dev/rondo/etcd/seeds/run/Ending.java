package dev.rondo.etcd.seeds;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How a call has ended.
 *
 * @param start when it began, in nanoseconds
 * @param failure null if it has succeeded
 */
record Ending<T>(long start, @Nullable T result, @Nullable Throwable failure) {
  boolean isSuccess() {
    return failure == null;
  }

  T value() {
    return Objects.requireNonNull(result);
  }

  boolean isNotApplied() {
    return failure instanceof EtcdException known && known.outcome() == WriteOutcome.NOT_APPLIED;
  }
}
