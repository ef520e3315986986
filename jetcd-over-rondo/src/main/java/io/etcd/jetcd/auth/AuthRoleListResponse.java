package io.etcd.jetcd.auth;

import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** The response to {@code Auth.roleList}. */
public class AuthRoleListResponse extends AbstractResponse<io.etcd.jetcd.api.AuthRoleListResponse> {

  /** Wraps the protobuf message. */
  public AuthRoleListResponse(io.etcd.jetcd.api.AuthRoleListResponse message) {
    super(message, message.getHeader());
  }

  /** Returns the names of all roles. */
  public List<String> getRoles() {
    return getResponse().getRolesList();
  }
}
