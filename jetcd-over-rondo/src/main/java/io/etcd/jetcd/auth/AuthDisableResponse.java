package io.etcd.jetcd.auth;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Auth.authDisable}. */
public class AuthDisableResponse extends AbstractResponse<io.etcd.jetcd.api.AuthDisableResponse> {

  /** Wraps the protobuf message. */
  public AuthDisableResponse(io.etcd.jetcd.api.AuthDisableResponse message) {
    super(message, message.getHeader());
  }
}
