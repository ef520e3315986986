package dev.rondo.etcd.seeds.run;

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
public record Ending<T>(long start, @Nullable T result, @Nullable Throwable failure) {
  public boolean isSuccess() {
    return failure == null;
  }

  public T value() {
    return Objects.requireNonNull(result);
  }

  public boolean isNotApplied() {
    return failure instanceof EtcdException known && known.outcome() == WriteOutcome.NOT_APPLIED;
  }
}
