package dev.rondo.etcd.balancer.internal;

/** A {@linkplain Calls#shared shared} object that removes something from the cluster at the end. */
public interface BeforeClose {
  /**
   * Called when only {@link Calls#followUp} calls are still accepted. May block for a moment, and
   * must not throw.
   */
  void beforeClose();
}
