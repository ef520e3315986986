package io.etcd.jetcd.lease;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Lease.grant}. */
public class LeaseGrantResponse extends AbstractResponse<io.etcd.jetcd.api.LeaseGrantResponse> {

  /** Wraps a message. */
  public LeaseGrantResponse(io.etcd.jetcd.api.LeaseGrantResponse message) {
    super(message, message.getHeader());
  }

  /** Returns the id of the lease. */
  public long getID() {
    return getResponse().getID();
  }

  /** Returns the time to live in seconds, which may be more than was requested. */
  public long getTTL() {
    return getResponse().getTTL();
  }
}
