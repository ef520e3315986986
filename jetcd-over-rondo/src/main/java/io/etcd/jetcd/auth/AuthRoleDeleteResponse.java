package io.etcd.jetcd.auth;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Auth.roleDelete}. */
public class AuthRoleDeleteResponse
    extends AbstractResponse<io.etcd.jetcd.api.AuthRoleDeleteResponse> {

  /** Wraps the protobuf message. */
  public AuthRoleDeleteResponse(io.etcd.jetcd.api.AuthRoleDeleteResponse message) {
    super(message, message.getHeader());
  }
}
