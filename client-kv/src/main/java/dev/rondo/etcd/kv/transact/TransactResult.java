package dev.rondo.etcd.kv.transact;

import dev.rondo.etcd.api.Revision;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@code KvClient.transactWithRevision}: the value that your function returned, and
 * the revision of the {@link Transaction}.
 *
 * @param <T> the return type of the function
 * @param value what the function returned in its last run
 * @param revision the revision of the commit. If the function wrote nothing, this is the revision
 *     at which it read, and if it neither read nor wrote, {@link Revision#NONE}.
 */
public record TransactResult<T extends @Nullable Object>(T value, Revision revision) {
  /** Returns the revision, but not the value, which may be a secret. */
  @Override
  public String toString() {
    return "TransactResult[revision=" + revision + "]";
  }
}
