package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.LeaseId;
import java.util.Optional;

/**
 * Describes one holder of a lock at the time of a call to {@link Lock#holders}.
 *
 * @param name the name that the holder has set with {@link CoordinationClient#withHolderName};
 *     empty if it has set none, which is always the case for etcd's Go client and {@code etcdctl}
 * @param key the holder's lock key; if you delete that key, the holder loses the lock
 * @param lease the lease of the holder's session
 * @param token the holder's {@linkplain HeldLock#token fencing token}
 * @param isReader whether the holder has a {@linkplain CoordinationClient#readLock read lock}
 */
public record LockHolder(
    Optional<String> name, Bytes key, LeaseId lease, long token, boolean isReader) {
  @Override
  public String toString() {
    return "LockHolder[name=%s, lease=%s, token=%s, isReader=%s]"
        .formatted(name.orElse(""), lease, token, isReader);
  }
}
