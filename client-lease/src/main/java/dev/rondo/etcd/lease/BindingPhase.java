package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import org.jspecify.annotations.Nullable;

/** Where a {@link KeyBinding} stands. It is in exactly one phase at a time. */
sealed interface BindingPhase {
  /** Returns whether a put of the key has succeeded, so that changes by others are looked for. */
  default boolean isWatched() {
    return false;
  }

  /**
   * Ends the wait of this phase's caller, if it has one; with {@code failure} unless that is null.
   */
  default void endWait(@Nullable EtcdException failure) {}

  /**
   * A call of {@code bind}.
   *
   * @param valueBefore the value that was confirmed until then; null if there was none
   */
  record Bind(OperationFuture<Void> caller, @Nullable Bytes valueBefore) {}

  /** The key is to exist. */
  sealed interface Wanted extends BindingPhase {
    /** Returns the value to put. */
    Bytes value();

    /** Returns the last bind, which its caller may abandon even after the wait has ended. */
    Bind bind();

    /** Returns the value of the last successful bind; null if there was none. */
    @Nullable Bytes confirmedValue();

    @Override
    default boolean isWatched() {
      return confirmedValue() != null;
    }
  }

  /** A caller waits until the value is put. */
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

  /** The value was put, and is put again whenever it is missing. */
  record Bound(Bytes value, Bind bind) implements Wanted {
    @Override
    public Bytes confirmedValue() {
      return value;
    }
  }

  /** A caller waits until the key is deleted. */
  record Unbinding(OperationFuture<Void> caller) implements BindingPhase {
    @Override
    public void endWait(@Nullable EtcdException failure) {
      caller.end(null, failure);
    }
  }

  /** The key is not wanted, and nobody waits. A request may still be in flight. */
  record Unbound() implements BindingPhase {}
}
