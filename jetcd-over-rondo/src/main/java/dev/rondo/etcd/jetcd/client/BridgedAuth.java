package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.balancer.internal.Rpc;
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

/** Users and roles. */
final class BridgedAuth implements Auth {
  private final JetcdCalls calls;

  BridgedAuth(JetcdCalls calls) {
    this.calls = calls.failingAs(FailureStyle.ADMINISTRATION);
  }

  @Override
  public CompletableFuture<AuthEnableResponse> authEnable() {
    return calls.call(
        Rpc.write("auth enable", AuthGrpc.getAuthEnableMethod(), Messages::headerOf),
        AuthEnableRequest.getDefaultInstance(),
        AuthEnableResponse::new);
  }

  @Override
  public CompletableFuture<AuthDisableResponse> authDisable() {
    return calls.call(
        Rpc.write("auth disable", AuthGrpc.getAuthDisableMethod(), Messages::headerOf),
        AuthDisableRequest.getDefaultInstance(),
        AuthDisableResponse::new);
  }

  @Override
  public CompletableFuture<AuthUserAddResponse> userAdd(ByteSequence user, ByteSequence password) {
    return calls.call(
        Rpc.write("user add", AuthGrpc.getUserAddMethod(), Messages::headerOf),
        AuthUserAddRequest.newBuilder()
            .setNameBytes(user.toByteString())
            .setPasswordBytes(password.toByteString())
            .build(),
        AuthUserAddResponse::new);
  }

  @Override
  public CompletableFuture<AuthUserDeleteResponse> userDelete(ByteSequence user) {
    return calls.call(
        Rpc.write("user delete", AuthGrpc.getUserDeleteMethod(), Messages::headerOf),
        AuthUserDeleteRequest.newBuilder().setNameBytes(user.toByteString()).build(),
        AuthUserDeleteResponse::new);
  }

  @Override
  public CompletableFuture<AuthUserChangePasswordResponse> userChangePassword(
      ByteSequence user, ByteSequence password) {
    return calls.call(
        Rpc.write(
            "user change password", AuthGrpc.getUserChangePasswordMethod(), Messages::headerOf),
        AuthUserChangePasswordRequest.newBuilder()
            .setNameBytes(user.toByteString())
            .setPasswordBytes(password.toByteString())
            .build(),
        AuthUserChangePasswordResponse::new);
  }

  @Override
  public CompletableFuture<AuthUserGetResponse> userGet(ByteSequence user) {
    return calls.call(
        Rpc.read("user get", AuthGrpc.getUserGetMethod(), Messages::headerOf),
        AuthUserGetRequest.newBuilder().setNameBytes(user.toByteString()).build(),
        AuthUserGetResponse::new);
  }

  @Override
  public CompletableFuture<AuthUserListResponse> userList() {
    return calls.call(
        Rpc.read("user list", AuthGrpc.getUserListMethod(), Messages::headerOf),
        AuthUserListRequest.getDefaultInstance(),
        AuthUserListResponse::new);
  }

  @Override
  public CompletableFuture<AuthUserGrantRoleResponse> userGrantRole(
      ByteSequence user, ByteSequence role) {
    return calls.call(
        Rpc.write("user grant role", AuthGrpc.getUserGrantRoleMethod(), Messages::headerOf),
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
        Rpc.write("user revoke role", AuthGrpc.getUserRevokeRoleMethod(), Messages::headerOf),
        AuthUserRevokeRoleRequest.newBuilder()
            .setNameBytes(user.toByteString())
            .setRoleBytes(role.toByteString())
            .build(),
        AuthUserRevokeRoleResponse::new);
  }

  @Override
  public CompletableFuture<AuthRoleAddResponse> roleAdd(ByteSequence role) {
    return calls.call(
        Rpc.write("role add", AuthGrpc.getRoleAddMethod(), Messages::headerOf),
        AuthRoleAddRequest.newBuilder().setNameBytes(role.toByteString()).build(),
        AuthRoleAddResponse::new);
  }

  @Override
  public CompletableFuture<AuthRoleDeleteResponse> roleDelete(ByteSequence role) {
    return calls.call(
        Rpc.write("role delete", AuthGrpc.getRoleDeleteMethod(), Messages::headerOf),
        AuthRoleDeleteRequest.newBuilder().setRoleBytes(role.toByteString()).build(),
        AuthRoleDeleteResponse::new);
  }

  @Override
  public CompletableFuture<AuthRoleGetResponse> roleGet(ByteSequence role) {
    return calls.call(
        Rpc.read("role get", AuthGrpc.getRoleGetMethod(), Messages::headerOf),
        AuthRoleGetRequest.newBuilder().setRoleBytes(role.toByteString()).build(),
        AuthRoleGetResponse::new);
  }

  @Override
  public CompletableFuture<AuthRoleListResponse> roleList() {
    return calls.call(
        Rpc.read("role list", AuthGrpc.getRoleListMethod(), Messages::headerOf),
        AuthRoleListRequest.getDefaultInstance(),
        AuthRoleListResponse::new);
  }

  @Override
  public CompletableFuture<AuthRoleGrantPermissionResponse> roleGrantPermission(
      ByteSequence role, ByteSequence start, ByteSequence end, Permission.Type type) {
    return calls.call(
        Rpc.write(
            "role grant permission", AuthGrpc.getRoleGrantPermissionMethod(), Messages::headerOf),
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
        Rpc.write(
            "role revoke permission", AuthGrpc.getRoleRevokePermissionMethod(), Messages::headerOf),
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRoleBytes(role.toByteString())
            .setKey(start.toByteString())
            .setRangeEnd(end.toByteString())
            .build(),
        AuthRoleRevokePermissionResponse::new);
  }
}
