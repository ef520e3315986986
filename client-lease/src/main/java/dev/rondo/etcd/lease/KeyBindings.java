package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.runtime.Listeners;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The keys that are bound to one {@link RegrantingLease}, with one {@link KeyBinding} per key. Any
 * thread may bind, unbind and list keys, or add a listener. Everything else runs on the lease's
 * task loop.
 */
final class KeyBindings implements KeyBinding.Owner {
  private final Calls calls;
  private final Namespace namespace;
  private final TaskLoop tasks;
  private final Executor callbacks;
  private final Supplier<RegrantPhase> leasePhase;
  private final Listeners<BoundKey> listeners = new Listeners<>("lease events");
  private final Map<Bytes, KeyBinding> bindings = new LinkedHashMap<>(); // task loop only
  private final Map<Bytes, BoundKey> keys = new LinkedHashMap<>(); // guarded by itself

  /**
   * Creates an empty set of keys.
   *
   * @param callbacks calls the listeners, one at a time
   */
  KeyBindings(
      Calls calls,
      Namespace namespace,
      TaskLoop tasks,
      Executor callbacks,
      Supplier<RegrantPhase> leasePhase) {
    this.calls = calls;
    this.namespace = namespace;
    this.tasks = tasks;
    this.callbacks = callbacks;
    this.leasePhase = leasePhase;
  }

  List<BoundKey> keys() {
    synchronized (keys) {
      return List.copyOf(keys.values());
    }
  }

  Subscription onChange(Consumer<BoundKey> listener) {
    return listeners.add(listener, callbacks);
  }

  CompletableFuture<Void> bind(Bytes key, Bytes value, ObservedCall call, Executor completion) {
    if (key.isEmpty()) {
      throw new IllegalArgumentException("a key must not be empty");
    }
    OperationFuture<Void> caller =
        new OperationFuture<>(
            BindingRpcs.OPERATION,
            WriteOutcome.UNKNOWN,
            calls.scheduler(),
            call.inContext(completion));
    caller.onAbandoned(() -> tasks.execute(() -> abandoned(key, caller)));
    tasks.execute(
        () -> {
          if (leasePhase() instanceof RegrantPhase.Over) {
            caller.end(null, BindingRpcs.closed());
          } else {
            KeyBinding binding = bindings.computeIfAbsent(key, this::binding);
            binding.reportTo(call);
            binding.bind(value, caller);
          }
        });
    return caller;
  }

  private KeyBinding binding(Bytes key) {
    return new KeyBinding(this, calls, tasks, key, namespace.addPrefix(key));
  }

  private void abandoned(Bytes key, OperationFuture<Void> bind) {
    KeyBinding binding = bindings.get(key);
    if (binding != null) {
      binding.abandoned(bind);
    }
  }

  CompletableFuture<Void> unbind(Bytes key, ObservedCall call, Executor completion) {
    OperationFuture<Void> caller =
        new OperationFuture<>(
            BindingRpcs.OPERATION,
            WriteOutcome.UNKNOWN,
            calls.scheduler(),
            call.inContext(completion));
    tasks.execute(
        () -> {
          KeyBinding binding = bindings.get(key);
          if (binding == null || !binding.isBound()) {
            caller.end(null, null);
          } else {
            binding.reportTo(call);
            binding.unbind(caller);
          }
        });
    return caller;
  }

  /** Tells all bindings that the lease has been lost. */
  void lost() {
    bindings.values().forEach(KeyBinding::lost);
  }

  /** Tells all bindings that the lease has been granted again, so that they write their keys. */
  void restore() {
    bindings.values().forEach(KeyBinding::restore);
  }

  /** Tells all bindings that the lease has been closed. */
  void close() {
    bindings.values().forEach(KeyBinding::close);
  }

  @Override
  public RegrantPhase leasePhase() {
    return leasePhase.get();
  }

  @Override
  public void changed(BoundKey key) {
    synchronized (keys) {
      keys.put(key.key(), key);
    }
    listeners.publish(key);
  }

  @Override
  public void unbound(Bytes key) {
    synchronized (keys) {
      keys.remove(key);
    }
  }

  @Override
  public void forget(KeyBinding binding) {
    bindings.remove(binding.toBoundKey().key(), binding);
  }
}
