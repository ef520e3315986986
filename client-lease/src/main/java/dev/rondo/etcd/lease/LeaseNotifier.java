package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.internal.runtime.Listeners;
import dev.rondo.etcd.balancer.internal.runtime.NamedSubscription;
import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Holds and calls the listeners of one {@link KeptLeaseHandle}. Any thread may add a listener.
 * Events are reported on the renewer's task loop.
 */
final class LeaseNotifier {
  private static final String LISTENER = "the listener of a lease";

  private final LeaseRenewer renewer;
  private final BooleanSupplier isReleased;
  private final SerialExecutor callbacks;
  private final CompletableFuture<LeaseLoss> loss = new CompletableFuture<>();
  private final Listeners<LeaseStatus> stateListeners = new Listeners<>("lease events");
  private final Listeners<LeaseLoss> lossListeners = new Listeners<>("lease events");
  private final Listeners<LeaseGrant> renewalListeners = new Listeners<>("lease events");
  private final List<ExpiryListener> expiryListeners = new ArrayList<>(); // not called yet
  private volatile boolean isLossAwaited;

  /**
   * Creates a notifier.
   *
   * @param executor calls the listeners
   * @param isReleased tells whether the handle has been closed. After that, only state changes are
   *     delivered. Other events are dropped, even if they happened before the close.
   */
  LeaseNotifier(LeaseRenewer renewer, Executor executor, BooleanSupplier isReleased) {
    this.renewer = renewer;
    this.isReleased = isReleased;
    this.callbacks = new SerialExecutor(executor, LISTENER);
  }

  private void callWhileOpen(Runnable call) {
    callbacks.execute(() -> runUnlessReleased(call));
  }

  private void runUnlessReleased(Runnable call) {
    if (!isReleased.getAsBoolean()) {
      call.run();
    }
  }

  /**
   * Returns whether the application would learn of a loss, through a listener or through {@code
   * whenLost()}.
   */
  boolean isLossHandled() {
    return isLossAwaited || !stateListeners.isEmpty() || !lossListeners.isEmpty();
  }

  Subscription onStateChange(Consumer<LeaseStatus> listener) {
    return stateListeners.add(listener, callbacks);
  }

  Subscription onRenewal(Consumer<LeaseGrant> listener) {
    return renewalListeners.addFromLatest(listener, this::callWhileOpen);
  }

  Subscription onLoss(Consumer<LeaseLoss> listener) {
    return lossListeners.addFromLatest(listener, this::callWhileOpen);
  }

  /**
   * Adds a near-expiry listener. Its threshold is first checked at the next call of {@link
   * #timeLeft}.
   */
  Subscription onNearExpiry(Duration before, Runnable listener) {
    ExpiryListener expiring = new ExpiryListener(before.toNanos(), listener);
    renewer.tasks().execute(() -> expiryListeners.add(expiring));
    return new NamedSubscription("near expiry", expiring::remove);
  }

  CompletableFuture<LeaseLoss> whenLost() {
    isLossAwaited = true;
    return loss.copy();
  }

  void stateChanged(LeaseStatus status) {
    stateListeners.publish(status);
  }

  void renewed(LeaseGrant grant) {
    renewalListeners.publish(grant);
  }

  void lost(LeaseLoss found) {
    callbacks.execute(() -> loss.complete(found));
    lossListeners.publish(found);
  }

  void closed() {
    callbacks.execute(() -> loss.cancel(false));
  }

  /**
   * Calls and removes the near-expiry listeners whose threshold has been reached, given that the
   * lease has {@code nanos} left.
   *
   * @return the remaining time, in nanoseconds, at which the next listener is due; 0 if there is
   *     none
   */
  long timeLeft(long nanos) {
    long next = 0;
    for (ExpiryListener expiring : List.copyOf(expiryListeners)) {
      if (expiring.beforeNanos < nanos) {
        next = Math.max(next, expiring.beforeNanos);
      } else {
        expiryListeners.remove(expiring);
        // Use the client's own threads, because the application's executor may be busy.
        new SerialExecutor(renewer.background(), LISTENER).execute(expiring::call);
      }
    }
    return next;
  }

  /** A listener that is called when the lease's remaining time drops to {@code beforeNanos}. */
  private final class ExpiryListener {
    private final long beforeNanos;
    private final Runnable listener;
    private volatile boolean isRemoved;

    ExpiryListener(long beforeNanos, Runnable listener) {
      this.beforeNanos = beforeNanos;
      this.listener = listener;
    }

    void call() {
      if (!isRemoved) {
        runUnlessReleased(listener);
      }
    }

    void remove() {
      isRemoved = true;
      renewer.tasks().execute(() -> expiryListeners.remove(this));
    }
  }
}
