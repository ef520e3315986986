package io.etcd.jetcd.lease;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to one renewal of a lease. */
public class LeaseKeepAliveResponse
    extends AbstractResponse<io.etcd.jetcd.api.LeaseKeepAliveResponse> {

  /** Wraps the protobuf message. */
  public LeaseKeepAliveResponse(io.etcd.jetcd.api.LeaseKeepAliveResponse message) {
    super(message, message.getHeader());
  }

  /** Returns the lease ID. */
  public long getID() {
    return getResponse().getID();
  }

  /** Returns the lease's time to live (TTL) after this renewal, in seconds. */
  public long getTTL() {
    return getResponse().getTTL();
  }
}
