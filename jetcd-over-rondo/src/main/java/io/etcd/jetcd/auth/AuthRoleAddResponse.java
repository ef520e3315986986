package io.etcd.jetcd.auth;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Auth.roleAdd}. */
public class AuthRoleAddResponse extends AbstractResponse<io.etcd.jetcd.api.AuthRoleAddResponse> {

  /** Wraps the protobuf message. */
  public AuthRoleAddResponse(io.etcd.jetcd.api.AuthRoleAddResponse message) {
    super(message, message.getHeader());
  }
}
