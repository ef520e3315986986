package io.etcd.jetcd.auth;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Auth.userRevokeRole}. */
public class AuthUserRevokeRoleResponse
    extends AbstractResponse<io.etcd.jetcd.api.AuthUserRevokeRoleResponse> {

  /** Wraps the protobuf message. */
  public AuthUserRevokeRoleResponse(io.etcd.jetcd.api.AuthUserRevokeRoleResponse message) {
    super(message, message.getHeader());
  }
}
