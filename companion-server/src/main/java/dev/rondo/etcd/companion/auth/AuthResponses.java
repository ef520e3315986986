package dev.rondo.etcd.companion.auth;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.wire.AuthDisableResponse;
import dev.rondo.etcd.wire.AuthEnableResponse;
import dev.rondo.etcd.wire.AuthRoleAddResponse;
import dev.rondo.etcd.wire.AuthRoleDeleteResponse;
import dev.rondo.etcd.wire.AuthRoleGetResponse;
import dev.rondo.etcd.wire.AuthRoleGrantPermissionResponse;
import dev.rondo.etcd.wire.AuthRoleListResponse;
import dev.rondo.etcd.wire.AuthRoleRevokePermissionResponse;
import dev.rondo.etcd.wire.AuthStatusResponse;
import dev.rondo.etcd.wire.AuthUserAddResponse;
import dev.rondo.etcd.wire.AuthUserChangePasswordResponse;
import dev.rondo.etcd.wire.AuthUserDeleteResponse;
import dev.rondo.etcd.wire.AuthUserGetResponse;
import dev.rondo.etcd.wire.AuthUserGrantRoleResponse;
import dev.rondo.etcd.wire.AuthUserListResponse;
import dev.rondo.etcd.wire.AuthUserRevokeRoleResponse;
import dev.rondo.etcd.wire.AuthenticateResponse;
import dev.rondo.etcd.wire.ResponseHeader;

/** Creates the responses of the Auth service. */
final class AuthResponses {
  private AuthResponses() {}

  /**
   * Returns the response to a command.
   *
   * @param accounts as they are after the command
   * @param index of the command's log entry
   */
  static MessageLite to(AuthCommand command, Accounts accounts, long index, ResponseHeader header) {
    return switch (command.getRequestCase()) {
      case ENABLE -> AuthEnableResponse.newBuilder().setHeader(header).build();
      case DISABLE -> AuthDisableResponse.newBuilder().setHeader(header).build();
      case STATUS, INITIALIZE ->
          AuthStatusResponse.newBuilder()
              .setHeader(header)
              .setEnabled(accounts.isEnabled())
              .setAuthRevision(accounts.revision())
              .build();
      case LOGIN ->
          AuthenticateResponse.newBuilder().setHeader(header).setToken("." + index).build();
      case USER_ADD -> AuthUserAddResponse.newBuilder().setHeader(header).build();
      case USER_GET ->
          AuthUserGetResponse.newBuilder()
              .setHeader(header)
              .addAllRoles(accounts.user(command.getUserGet().getName()).getRolesList())
              .build();
      case USER_LIST ->
          AuthUserListResponse.newBuilder()
              .setHeader(header)
              .addAllUsers(accounts.users().keySet())
              .build();
      case USER_DELETE -> AuthUserDeleteResponse.newBuilder().setHeader(header).build();
      case USER_CHANGE_PASSWORD ->
          AuthUserChangePasswordResponse.newBuilder().setHeader(header).build();
      case USER_GRANT_ROLE -> AuthUserGrantRoleResponse.newBuilder().setHeader(header).build();
      case USER_REVOKE_ROLE -> AuthUserRevokeRoleResponse.newBuilder().setHeader(header).build();
      case ROLE_ADD -> AuthRoleAddResponse.newBuilder().setHeader(header).build();
      case ROLE_GET ->
          AuthRoleGetResponse.newBuilder()
              .setHeader(header)
              .addAllPerm(accounts.role(command.getRoleGet().getRole()).getKeyPermissionList())
              .build();
      case ROLE_LIST ->
          AuthRoleListResponse.newBuilder()
              .setHeader(header)
              .addAllRoles(accounts.roles().keySet())
              .build();
      case ROLE_DELETE -> AuthRoleDeleteResponse.newBuilder().setHeader(header).build();
      case ROLE_GRANT_PERMISSION ->
          AuthRoleGrantPermissionResponse.newBuilder().setHeader(header).build();
      case ROLE_REVOKE_PERMISSION ->
          AuthRoleRevokePermissionResponse.newBuilder().setHeader(header).build();
      case REQUEST_NOT_SET ->
          throw new IllegalStateException(
              "internal error: the auth command contains no request; this is a bug in the"
                  + " companion");
    };
  }
}
