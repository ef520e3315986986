package dev.rondo.etcd.kv.typed.decode;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.DecodingException;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.internal.KeyText;
import dev.rondo.etcd.balancer.internal.runtime.ListenerCalls;
import dev.rondo.etcd.kv.typed.TypedChange;
import dev.rondo.etcd.kv.typed.TypedEntry;
import dev.rondo.etcd.kv.typed.TypedListener;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Delivers the changes of a watch or a cache to a {@link TypedListener}, one at a time. If the
 * listener throws an exception, only that one change is skipped, not the rest of the batch.
 */
final class ChangeDelivery<T> {
  private final TypedKeys<T> keys;
  private final TypedListener<T> listener;
  private final BooleanSupplier isClosed;

  // The lock keys that were skipped and still exist. A delete does not reveal the key's lease.
  private final Set<Bytes> lockKeys = new HashSet<>();

  ChangeDelivery(TypedKeys<T> keys, TypedListener<T> listener, BooleanSupplier isClosed) {
    this.keys = keys;
    this.listener = Objects.requireNonNull(listener, "listener");
    this.isClosed = isClosed;
  }

  /**
   * Decodes a value and delivers it. If the value cannot be decoded, delivers nothing and returns
   * the failure.
   */
  Optional<DecodingException> put(KeyValue kv) {
    try {
      if (LockKeyFilter.isLockKey(kv)) {
        lockKeys.add(kv.key());
      } else if (keys.isInView(kv.key()) && !isClosed.getAsBoolean()) {
        put(keys.entry(kv));
      }
      return Optional.empty();
    } catch (DecodingException e) {
      return Optional.of(e);
    }
  }

  void put(TypedEntry<T> entry) {
    if (!lockKeys.isEmpty()) {
      lockKeys.remove(keys.key(entry.key())); // a record has overwritten the lock key
    }
    deliver(new TypedChange<>(entry.key(), Optional.of(entry.value()), entry.modRevision()));
  }

  void delete(Bytes key, Revision revision) {
    if (!lockKeys.remove(key) && keys.isInView(key) && KeyText.isText(key)) {
      keys.lockKeys().checkDelete(key, keys.prefix());
      deliver(new TypedChange<>(keys.name(key), Optional.empty(), revision));
    }
  }

  void undecodable(DecodingException failure) {
    call(failure.modRevision(), () -> listener.onUndecodable(failure));
  }

  void end(EtcdException reason) {
    listener.onEnd(reason);
  }

  private void deliver(TypedChange<T> change) {
    call(change.revision(), () -> listener.onChange(change));
  }

  private void call(Revision revision, Runnable callback) {
    if (!isClosed.getAsBoolean()) {
      ListenerCalls.runOrSkip("a change", revision, callback);
    }
  }
}
