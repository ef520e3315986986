package io.etcd.jetcd.lease;

import io.etcd.jetcd.impl.AbstractResponse;

/** A renewal of a lease. */
public class LeaseKeepAliveResponse
    extends AbstractResponse<io.etcd.jetcd.api.LeaseKeepAliveResponse> {

  /** Wraps a message. */
  public LeaseKeepAliveResponse(io.etcd.jetcd.api.LeaseKeepAliveResponse message) {
    super(message, message.getHeader());
  }

  /** Returns the id of the lease. */
  public long getID() {
    return getResponse().getID();
  }

  /** Returns the time to live from now on, in seconds. */
  public long getTTL() {
    return getResponse().getTTL();
  }
}
