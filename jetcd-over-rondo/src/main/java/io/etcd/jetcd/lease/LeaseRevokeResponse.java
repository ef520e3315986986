package io.etcd.jetcd.lease;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Lease.revoke}. */
public class LeaseRevokeResponse extends AbstractResponse<io.etcd.jetcd.api.LeaseRevokeResponse> {

  /** Wraps the protobuf message. */
  public LeaseRevokeResponse(io.etcd.jetcd.api.LeaseRevokeResponse message) {
    super(message, message.getHeader());
  }
}
