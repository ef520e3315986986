package dev.rondo.etcd.api;

/** The registration of a listener. Close it to remove the listener. */
public interface Subscription extends AutoCloseable {
  /**
   * Removes the listener. Never blocks, and may be called from the listener. The listener is not
   * called again, but a call that is already running on another thread may continue. Closing a
   * subscription twice has no effect.
   */
  @Override
  void close();
}
