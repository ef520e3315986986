package io.etcd.jetcd.auth;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Auth.userAdd}. */
public class AuthUserAddResponse extends AbstractResponse<io.etcd.jetcd.api.AuthUserAddResponse> {

  /** Wraps the protobuf message. */
  public AuthUserAddResponse(io.etcd.jetcd.api.AuthUserAddResponse message) {
    super(message, message.getHeader());
  }
}
