package io.etcd.jetcd.auth;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Auth.userDelete}. */
public class AuthUserDeleteResponse
    extends AbstractResponse<io.etcd.jetcd.api.AuthUserDeleteResponse> {

  /** Wraps the protobuf message. */
  public AuthUserDeleteResponse(io.etcd.jetcd.api.AuthUserDeleteResponse message) {
    super(message, message.getHeader());
  }
}
