package io.etcd.jetcd.election;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Election.resign}. */
public class ResignResponse extends AbstractResponse<io.etcd.jetcd.api.ResignResponse> {

  /** Wraps the protobuf message. */
  public ResignResponse(io.etcd.jetcd.api.ResignResponse message) {
    super(message, message.getHeader());
  }
}
