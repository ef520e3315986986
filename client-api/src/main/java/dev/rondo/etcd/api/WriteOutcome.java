package dev.rondo.etcd.api;

/**
 * Tells whether etcd may have applied a write even though the call failed. See {@link
 * EtcdException#outcome}.
 */
public enum WriteOutcome {
  /**
   * The call certainly changed nothing: the request did not reach a server, the server rejected it,
   * or it was a read.
   */
  NOT_APPLIED,
  /** The write may have been applied, or may still be applied later. */
  UNKNOWN
}
