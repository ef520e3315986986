package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.LeaseId;
import java.util.Optional;

/**
 * A holder of a lock, as {@link Lock#holders} has found it.
 *
 * @param name what the holder has set with {@link CoordinationClient#withHolderName}; empty if it
 *     has not, as with Go's client and {@code etcdctl}
 * @param key the holder's key; deleting it takes the lock away
 * @param lease that of the holder's session
 * @param token the holder's {@link HeldLock#token}
 * @param isReader whether it holds a {@linkplain CoordinationClient#readLock read lock}
 */
public record LockHolder(
    Optional<String> name, Bytes key, LeaseId lease, long token, boolean isReader) {
  @Override
  public String toString() {
    return "LockHolder[name=%s, lease=%s, token=%s, isReader=%s]"
        .formatted(name.orElse(""), lease, token, isReader);
  }
}
