package dev.rondo.etcd.kv.write;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.wire.Compare;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The guards of a client: comparisons that must hold for each of its writes. Their keys already
 * include the prefix of the namespace in which {@code guardedBy} was called, so they keep referring
 * to the same keys in a nested namespace.
 *
 * @param hasFailed whether any write has been rejected because one of these guards did not hold
 * @param lock the guard of a held lock, which also has a placeholder in {@code compares}; null if
 *     the client does not belong to a lock
 */
public record Guards(List<Compare> compares, AtomicBoolean hasFailed, @Nullable LockGuard lock) {
  public static final Guards NONE = new Guards(List.of(), new AtomicBoolean(), null);

  public boolean isEmpty() {
    return compares.isEmpty();
  }

  public Guards and(List<Compare> more) {
    List<Compare> all = new ArrayList<>(compares);
    all.addAll(more);
    return new Guards(List.copyOf(all), new AtomicBoolean(), lock);
  }

  /** Adds the guard of a held lock, whose key has this create revision. */
  public Guards andLock(ByteString key, long createRevision) {
    LockGuard held = new LockGuard(key, createRevision);
    return new Guards(and(List.of(held.placeholder())).compares, new AtomicBoolean(), held);
  }

  /** Returns the comparisons for one request, as guards with a new flag and without a lock. */
  Guards withLockKeyAt(long modRevision) {
    LockGuard held = Objects.requireNonNull(lock);
    List<Compare> all = new ArrayList<>(compares);
    all.set(all.indexOf(held.placeholder()), held.isAt(modRevision));
    return NONE.and(all);
  }

  /** Records that a guard did not hold, and returns the exception for the rejected write. */
  EtcdException refusal(String operation) {
    hasFailed.set(true);
    return EtcdException.of(
        Code.GUARD_FAILED,
        WriteOutcome.NOT_APPLIED,
        operation,
        "a guard of the client does not hold: a condition of guardedBy(...) is false, or the lock"
            + " or leadership has been lost. Stop the work that depends on the guard",
        null);
  }
}
