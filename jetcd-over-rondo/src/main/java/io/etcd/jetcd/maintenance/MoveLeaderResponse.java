package io.etcd.jetcd.maintenance;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Maintenance.moveLeader}. */
public class MoveLeaderResponse extends AbstractResponse<io.etcd.jetcd.api.MoveLeaderResponse> {

  /** Wraps the protobuf message. */
  public MoveLeaderResponse(io.etcd.jetcd.api.MoveLeaderResponse message) {
    super(message, message.getHeader());
  }
}
