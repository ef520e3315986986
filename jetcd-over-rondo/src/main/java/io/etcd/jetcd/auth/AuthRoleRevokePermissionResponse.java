package io.etcd.jetcd.auth;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Auth.roleRevokePermission}. */
public class AuthRoleRevokePermissionResponse
    extends AbstractResponse<io.etcd.jetcd.api.AuthRoleRevokePermissionResponse> {

  /** Wraps the protobuf message. */
  public AuthRoleRevokePermissionResponse(
      io.etcd.jetcd.api.AuthRoleRevokePermissionResponse message) {
    super(message, message.getHeader());
  }
}
