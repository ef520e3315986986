package io.etcd.jetcd.auth;

import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** The response to {@code Auth.userList}. */
public class AuthUserListResponse extends AbstractResponse<io.etcd.jetcd.api.AuthUserListResponse> {

  /** Wraps the protobuf message. */
  public AuthUserListResponse(io.etcd.jetcd.api.AuthUserListResponse message) {
    super(message, message.getHeader());
  }

  /** Returns the names of all users. */
  public List<String> getUsers() {
    return getResponse().getUsersList();
  }
}
