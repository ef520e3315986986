package io.etcd.jetcd.election;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Election.proclaim}. */
public class ProclaimResponse extends AbstractResponse<io.etcd.jetcd.api.ProclaimResponse> {

  /** Wraps the protobuf message. */
  public ProclaimResponse(io.etcd.jetcd.api.ProclaimResponse message) {
    super(message, message.getHeader());
  }
}
