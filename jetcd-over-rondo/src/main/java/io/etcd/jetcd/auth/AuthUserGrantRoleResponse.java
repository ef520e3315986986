package io.etcd.jetcd.auth;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Auth.userGrantRole}. */
public class AuthUserGrantRoleResponse
    extends AbstractResponse<io.etcd.jetcd.api.AuthUserGrantRoleResponse> {

  /** Wraps the protobuf message. */
  public AuthUserGrantRoleResponse(io.etcd.jetcd.api.AuthUserGrantRoleResponse message) {
    super(message, message.getHeader());
  }
}
