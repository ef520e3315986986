package io.etcd.jetcd.auth;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Auth.authEnable}. */
public class AuthEnableResponse extends AbstractResponse<io.etcd.jetcd.api.AuthEnableResponse> {

  /** Wraps the protobuf message. */
  public AuthEnableResponse(io.etcd.jetcd.api.AuthEnableResponse message) {
    super(message, message.getHeader());
  }
}
