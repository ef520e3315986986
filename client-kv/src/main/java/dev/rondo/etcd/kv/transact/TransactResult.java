package dev.rondo.etcd.kv.transact;

import dev.rondo.etcd.api.Revision;
import org.jspecify.annotations.Nullable;

/**
 * The result of a {@link Transaction}.
 *
 * @param <T> the type that its code returns
 * @param value what the last run of the code returned
 * @param revision that of the commit or, if the code wrote nothing, that of its reads; {@link
 *     Revision#NONE} if it did neither
 */
public record TransactResult<T extends @Nullable Object>(T value, Revision revision) {
  /** Returns the revision, but not the value, which may be a secret. */
  @Override
  public String toString() {
    return "TransactResult[revision=" + revision + "]";
  }
}
