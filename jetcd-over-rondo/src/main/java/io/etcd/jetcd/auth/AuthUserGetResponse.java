package io.etcd.jetcd.auth;

import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** The response to {@code Auth.userGet}. */
public class AuthUserGetResponse extends AbstractResponse<io.etcd.jetcd.api.AuthUserGetResponse> {

  /** Wraps the protobuf message. */
  public AuthUserGetResponse(io.etcd.jetcd.api.AuthUserGetResponse message) {
    super(message, message.getHeader());
  }

  /** Returns the names of the user's roles. */
  public List<String> getRoles() {
    return getResponse().getRolesList();
  }
}
