package dev.rondo.etcd.balancer.internal;

/**
 * Implemented by a {@linkplain Calls#shared shared object} of a connection that has to clean up in
 * etcd when the connection is closed, for example by revoking leases.
 */
public interface BeforeClose {
  /**
   * Called while the connection is closing, at the stage where it accepts only {@link
   * Calls#followUp} calls. It is not called if no member is connected. This method may block
   * briefly, and must not throw.
   */
  void beforeClose();
}
