package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.jetcd.call.FailureStyle;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.call.Messages;
import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.api.AuthDisableRequest;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleDeleteRequest;
import io.etcd.jetcd.api.AuthRoleGetRequest;
import io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import io.etcd.jetcd.api.AuthRoleListRequest;
import io.etcd.jetcd.api.AuthRoleRevokePermissionRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserChangePasswordRequest;
import io.etcd.jetcd.api.AuthUserDeleteRequest;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthUserListRequest;
import io.etcd.jetcd.api.AuthUserRevokeRoleRequest;
import io.etcd.jetcd.auth.AuthDisableResponse;
import io.etcd.jetcd.auth.AuthEnableResponse;
import io.etcd.jetcd.auth.AuthRoleAddResponse;
import io.etcd.jetcd.auth.AuthRoleDeleteResponse;
import io.etcd.jetcd.auth.AuthRoleGetResponse;
import io.etcd.jetcd.auth.AuthRoleGrantPermissionResponse;
import io.etcd.jetcd.auth.AuthRoleListResponse;
import io.etcd.jetcd.auth.AuthRoleRevokePermissionResponse;
import io.etcd.jetcd.auth.AuthUserAddResponse;
import io.etcd.jetcd.auth.AuthUserChangePasswordResponse;
import io.etcd.jetcd.auth.AuthUserDeleteResponse;
import io.etcd.jetcd.auth.AuthUserGetResponse;
import io.etcd.jetcd.auth.AuthUserGrantRoleResponse;
import io.etcd.jetcd.auth.AuthUserListResponse;
import io.etcd.jetcd.auth.AuthUserRevokeRoleResponse;
import io.etcd.jetcd.auth.Permission;
import java.util.concurrent.CompletableFuture;

/** Implements jetcd's {@link Auth} client, which manages users and roles. */
final class BridgedAuth implements Auth {
  private final JetcdCalls calls;

  BridgedAuth(JetcdCalls calls) {
    this.calls = calls.failingAs(FailureStyle.ADMINISTRATION);
  }

  @Override
  public CompletableFuture<AuthEnableResponse> authEnable() {
    return calls.call(
        Messages.rpc(Rpcs.Auth.ENABLE, AuthGrpc.getAuthEnableMethod()),
        AuthEnableRequest.getDefaultInstance(),
        AuthEnableResponse::new);
  }

  @Override
  public CompletableFuture<AuthDisableResponse> authDisable() {
    return calls.call(
        Messages.rpc(Rpcs.Auth.DISABLE, AuthGrpc.getAuthDisableMethod()),
        AuthDisableRequest.getDefaultInstance(),
        AuthDisableResponse::new);
  }

  @Override
  public CompletableFuture<AuthUserAddResponse> userAdd(ByteSequence user, ByteSequence password) {
    return calls.call(
        Messages.rpc(Rpcs.Auth.USER_ADD, AuthGrpc.getUserAddMethod()),
        AuthUserAddRequest.newBuilder()
            .setNameBytes(user.toByteString())
            .setPasswordBytes(password.toByteString())
            .build(),
        AuthUserAddResponse::new);
  }

  @Override
  public CompletableFuture<AuthUserDeleteResponse> userDelete(ByteSequence user) {
    return calls.call(
        Messages.rpc(Rpcs.Auth.USER_DELETE, AuthGrpc.getUserDeleteMethod()),
        AuthUserDeleteRequest.newBuilder().setNameBytes(user.toByteString()).build(),
        AuthUserDeleteResponse::new);
  }

  @Override
  public CompletableFuture<AuthUserChangePasswordResponse> userChangePassword(
      ByteSequence user, ByteSequence password) {
    return calls.call(
        Messages.rpc(Rpcs.Auth.USER_CHANGE_PASSWORD, AuthGrpc.getUserChangePasswordMethod()),
        AuthUserChangePasswordRequest.newBuilder()
            .setNameBytes(user.toByteString())
            .setPasswordBytes(password.toByteString())
            .build(),
        AuthUserChangePasswordResponse::new);
  }

  @Override
  public CompletableFuture<AuthUserGetResponse> userGet(ByteSequence user) {
    return calls.call(
        Messages.rpc(Rpcs.Auth.USER_GET, AuthGrpc.getUserGetMethod()),
        AuthUserGetRequest.newBuilder().setNameBytes(user.toByteString()).build(),
        AuthUserGetResponse::new);
  }

  @Override
  public CompletableFuture<AuthUserListResponse> userList() {
    return calls.call(
        Messages.rpc(Rpcs.Auth.USER_LIST, AuthGrpc.getUserListMethod()),
        AuthUserListRequest.getDefaultInstance(),
        AuthUserListResponse::new);
  }

  @Override
  public CompletableFuture<AuthUserGrantRoleResponse> userGrantRole(
      ByteSequence user, ByteSequence role) {
    return calls.call(
        Messages.rpc(Rpcs.Auth.USER_GRANT_ROLE, AuthGrpc.getUserGrantRoleMethod()),
        AuthUserGrantRoleRequest.newBuilder()
            .setUserBytes(user.toByteString())
            .setRoleBytes(role.toByteString())
            .build(),
        AuthUserGrantRoleResponse::new);
  }

  @Override
  public CompletableFuture<AuthUserRevokeRoleResponse> userRevokeRole(
      ByteSequence user, ByteSequence role) {
    return calls.call(
        Messages.rpc(Rpcs.Auth.USER_REVOKE_ROLE, AuthGrpc.getUserRevokeRoleMethod()),
        AuthUserRevokeRoleRequest.newBuilder()
            .setNameBytes(user.toByteString())
            .setRoleBytes(role.toByteString())
            .build(),
        AuthUserRevokeRoleResponse::new);
  }

  @Override
  public CompletableFuture<AuthRoleAddResponse> roleAdd(ByteSequence role) {
    return calls.call(
        Messages.rpc(Rpcs.Auth.ROLE_ADD, AuthGrpc.getRoleAddMethod()),
        AuthRoleAddRequest.newBuilder().setNameBytes(role.toByteString()).build(),
        AuthRoleAddResponse::new);
  }

  @Override
  public CompletableFuture<AuthRoleDeleteResponse> roleDelete(ByteSequence role) {
    return calls.call(
        Messages.rpc(Rpcs.Auth.ROLE_DELETE, AuthGrpc.getRoleDeleteMethod()),
        AuthRoleDeleteRequest.newBuilder().setRoleBytes(role.toByteString()).build(),
        AuthRoleDeleteResponse::new);
  }

  @Override
  public CompletableFuture<AuthRoleGetResponse> roleGet(ByteSequence role) {
    return calls.call(
        Messages.rpc(Rpcs.Auth.ROLE_GET, AuthGrpc.getRoleGetMethod()),
        AuthRoleGetRequest.newBuilder().setRoleBytes(role.toByteString()).build(),
        AuthRoleGetResponse::new);
  }

  @Override
  public CompletableFuture<AuthRoleListResponse> roleList() {
    return calls.call(
        Messages.rpc(Rpcs.Auth.ROLE_LIST, AuthGrpc.getRoleListMethod()),
        AuthRoleListRequest.getDefaultInstance(),
        AuthRoleListResponse::new);
  }

  @Override
  public CompletableFuture<AuthRoleGrantPermissionResponse> roleGrantPermission(
      ByteSequence role, ByteSequence start, ByteSequence end, Permission.Type type) {
    return calls.call(
        Messages.rpc(Rpcs.Auth.ROLE_GRANT_PERMISSION, AuthGrpc.getRoleGrantPermissionMethod()),
        AuthRoleGrantPermissionRequest.newBuilder()
            .setNameBytes(role.toByteString())
            .setPerm(
                io.etcd.jetcd.api.Permission.newBuilder()
                    .setKey(start.toByteString())
                    .setRangeEnd(end.toByteString())
                    .setPermType(io.etcd.jetcd.api.Permission.Type.valueOf(type.name())))
            .build(),
        AuthRoleGrantPermissionResponse::new);
  }

  @Override
  public CompletableFuture<AuthRoleRevokePermissionResponse> roleRevokePermission(
      ByteSequence role, ByteSequence start, ByteSequence end) {
    return calls.call(
        Messages.rpc(Rpcs.Auth.ROLE_REVOKE_PERMISSION, AuthGrpc.getRoleRevokePermissionMethod()),
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRoleBytes(role.toByteString())
            .setKey(start.toByteString())
            .setRangeEnd(end.toByteString())
            .build(),
        AuthRoleRevokePermissionResponse::new);
  }
}
