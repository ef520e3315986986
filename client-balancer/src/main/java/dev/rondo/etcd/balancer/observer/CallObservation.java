package dev.rondo.etcd.balancer.observer;

/**
 * Follows one call for a {@link CallObserver}. {@link #onAttempt} and {@link #onEnd} are called one
 * at a time, on any thread. No method may block.
 */
@FunctionalInterface
public interface CallObservation {
  /** Ignores the call. */
  CallObservation NONE = end -> {};

  /**
   * Is called when an attempt has ended. Calls that share a batch are all notified of its attempts.
   * An attempt that is still in flight at the end of the call is not reported.
   */
  default void onAttempt(AttemptEnd attempt) {}

  /** Is called once, when the call has its result or the caller has given up. */
  void onEnd(CallEnd end);

  /**
   * Returns a task that runs {@code task} in the context of the caller, on the same thread. These
   * tasks are wrapped:
   *
   * <ul>
   *   <li>the completion of the call's future, which runs its callbacks;
   *   <li>the code of an asynchronous {@code transact};
   *   <li>the start of an attempt, which runs gRPC's interceptors, unless calls share it.
   * </ul>
   *
   * <p>The listeners of watches, caches and leases outlive the call, and are not wrapped. This
   * method may be called by several threads at once, and after {@link #onEnd}.
   */
  default Runnable wrap(Runnable task) {
    return task;
  }
}
