package io.etcd.jetcd.lease;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Lease.grant}. */
public class LeaseGrantResponse extends AbstractResponse<io.etcd.jetcd.api.LeaseGrantResponse> {

  /** Wraps the protobuf message. */
  public LeaseGrantResponse(io.etcd.jetcd.api.LeaseGrantResponse message) {
    super(message, message.getHeader());
  }

  /** Returns the lease ID. */
  public long getID() {
    return getResponse().getID();
  }

  /**
   * Returns the granted time to live (TTL) in seconds, which may be longer than the requested TTL.
   */
  public long getTTL() {
    return getResponse().getTTL();
  }
}
