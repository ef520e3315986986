package io.etcd.jetcd.auth;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** The response to {@code Auth.roleGet}. */
public class AuthRoleGetResponse extends AbstractResponse<io.etcd.jetcd.api.AuthRoleGetResponse> {
  private final List<Permission> permissions;

  /** Wraps the protobuf message. */
  public AuthRoleGetResponse(io.etcd.jetcd.api.AuthRoleGetResponse message) {
    super(message, message.getHeader());
    permissions = listOf(message.getPermList(), AuthRoleGetResponse::permission);
  }

  /** Returns the role's permissions. */
  public List<Permission> getPermissions() {
    return permissions;
  }

  private static Permission permission(io.etcd.jetcd.api.Permission granted) {
    return new Permission(
        Permission.Type.valueOf(granted.getPermType().name()),
        ByteSequence.from(granted.getKey()),
        ByteSequence.from(granted.getRangeEnd()));
  }
}
