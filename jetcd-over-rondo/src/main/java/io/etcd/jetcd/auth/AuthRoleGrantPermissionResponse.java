package io.etcd.jetcd.auth;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Auth.roleGrantPermission}. */
public class AuthRoleGrantPermissionResponse
    extends AbstractResponse<io.etcd.jetcd.api.AuthRoleGrantPermissionResponse> {

  /** Wraps the protobuf message. */
  public AuthRoleGrantPermissionResponse(
      io.etcd.jetcd.api.AuthRoleGrantPermissionResponse message) {
    super(message, message.getHeader());
  }
}
