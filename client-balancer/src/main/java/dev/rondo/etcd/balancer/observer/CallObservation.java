package dev.rondo.etcd.balancer.observer;

/**
 * Receives the attempts and the end of one call. A {@link CallObserver} returns an observation for
 * each call that starts.
 *
 * <p>{@link #onAttempt} and {@link #onEnd} may be called on any thread, but never concurrently for
 * the same call. No method of this interface may block.
 */
@FunctionalInterface
public interface CallObservation {
  /** An observation that does nothing. Return it for calls that you do not want to observe. */
  CallObservation NONE = end -> {};

  /**
   * Called when an attempt has finished. If several calls are combined into one batch, each of
   * those calls is notified of the batch's attempts. An attempt that is still in flight when the
   * call ends is not reported.
   */
  default void onAttempt(AttemptEnd attempt) {}

  /**
   * Called once, when the call has succeeded or failed, or the caller has cancelled it or stopped
   * waiting.
   */
  void onEnd(CallEnd end);

  /**
   * Wraps a task that belongs to this call, so that you can propagate the caller's context, such as
   * the current span. The returned task must run {@code task} directly, without handing it to
   * another thread. The default implementation returns {@code task} unchanged. The client wraps
   * these tasks:
   *
   * <ul>
   *   <li>the completion of the call's future, which runs the future's callbacks;
   *   <li>the application's code in an asynchronous {@code transact};
   *   <li>the start of an attempt, which runs the gRPC interceptors, unless several calls share
   *       that attempt.
   * </ul>
   *
   * <p>The listeners of watches, caches and leases outlive the call, and are not wrapped. This
   * method may be called by several threads at the same time, and also after {@link #onEnd}.
   */
  default Runnable wrap(Runnable task) {
    return task;
  }
}
