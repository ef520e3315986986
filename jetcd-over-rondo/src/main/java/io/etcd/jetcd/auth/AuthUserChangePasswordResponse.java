package io.etcd.jetcd.auth;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Auth.userChangePassword}. */
public class AuthUserChangePasswordResponse
    extends AbstractResponse<io.etcd.jetcd.api.AuthUserChangePasswordResponse> {

  /** Wraps the protobuf message. */
  public AuthUserChangePasswordResponse(io.etcd.jetcd.api.AuthUserChangePasswordResponse message) {
    super(message, message.getHeader());
  }
}
