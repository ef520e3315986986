package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import org.jspecify.annotations.Nullable;

/**
 * The phase of a {@link KeyBinding}: whether the application wants the key to exist, and whether a
 * caller is waiting for a put or a delete. A binding is in exactly one phase at a time.
 */
sealed interface BindingPhase {
  /**
   * Returns whether the client watches the key for changes by others. It does so once a put of the
   * key has succeeded, until the key is unbound.
   */
  default boolean isWatched() {
    return false;
  }

  /**
   * Completes the future of the caller that is waiting in this phase, if there is one. The future
   * fails with {@code failure}, or succeeds if {@code failure} is null.
   */
  default void endWait(@Nullable EtcdException failure) {}

  /**
   * One call of {@code bind}.
   *
   * @param valueBefore the value of the last successful bind before this call; null if there was
   *     none
   */
  record Bind(OperationFuture<Void> caller, @Nullable Bytes valueBefore) {}

  /** A phase in which the application wants the key to exist. */
  sealed interface Wanted extends BindingPhase {
    /** Returns the value to put. */
    Bytes value();

    /**
     * Returns the most recent bind call. It is remembered after it has completed, because its
     * caller may still abandon it.
     */
    Bind bind();

    /** Returns the value of the last successful bind; null if there was none. */
    @Nullable Bytes confirmedValue();

    @Override
    default boolean isWatched() {
      return confirmedValue() != null;
    }
  }

  /** A caller of {@code bind} is waiting for the value to be written. */
  record Binding(Bytes value, Bind bind) implements Wanted {
    @Override
    public @Nullable Bytes confirmedValue() {
      return bind.valueBefore();
    }

    @Override
    public void endWait(@Nullable EtcdException failure) {
      bind.caller().end(null, failure);
    }
  }

  /** The value has been written, and the client writes it again whenever the key is missing. */
  record Bound(Bytes value, Bind bind) implements Wanted {
    @Override
    public Bytes confirmedValue() {
      return value;
    }
  }

  /** A caller of {@code unbind} is waiting for the key to be deleted. */
  record Unbinding(OperationFuture<Void> caller) implements BindingPhase {
    @Override
    public void endWait(@Nullable EtcdException failure) {
      caller.end(null, failure);
    }
  }

  /** The key is not bound, and no caller is waiting. A request may still be in flight. */
  record Unbound() implements BindingPhase {}
}
