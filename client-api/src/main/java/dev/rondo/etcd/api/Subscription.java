package dev.rondo.etcd.api;

/** A handle for a registered listener. Close the subscription to remove the listener. */
public interface Subscription extends AutoCloseable {
  /**
   * Removes the listener. This method never blocks, and may be called from within the listener. The
   * listener is not invoked again, but an invocation that is already running on another thread may
   * continue. Closing a subscription a second time has no effect.
   */
  @Override
  void close();
}
