package io.etcd.jetcd.maintenance;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Maintenance.defragmentMember}. */
public class DefragmentResponse extends AbstractResponse<io.etcd.jetcd.api.DefragmentResponse> {

  /** Wraps the protobuf message. */
  public DefragmentResponse(io.etcd.jetcd.api.DefragmentResponse message) {
    super(message, message.getHeader());
  }
}
