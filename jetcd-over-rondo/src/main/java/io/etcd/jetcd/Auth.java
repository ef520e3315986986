package io.etcd.jetcd;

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
import io.etcd.jetcd.support.CloseableClient;
import java.util.concurrent.CompletableFuture;

/**
 * Manages users and roles. The namespace of the client does not apply. Calls fail with an {@code
 * EtcdException}.
 */
public interface Auth extends CloseableClient {
  /** Requires a login from now on. The user {@code root} must exist. */
  CompletableFuture<AuthEnableResponse> authEnable();

  /** Requires no login from now on. */
  CompletableFuture<AuthDisableResponse> authDisable();

  /** Adds a user. */
  CompletableFuture<AuthUserAddResponse> userAdd(ByteSequence user, ByteSequence password);

  /** Deletes a user. */
  CompletableFuture<AuthUserDeleteResponse> userDelete(ByteSequence user);

  /** Changes the password of a user. */
  CompletableFuture<AuthUserChangePasswordResponse> userChangePassword(
      ByteSequence user, ByteSequence password);

  /** Returns the roles of a user. */
  CompletableFuture<AuthUserGetResponse> userGet(ByteSequence user);

  /** Lists the users. */
  CompletableFuture<AuthUserListResponse> userList();

  /** Gives a role to a user. */
  CompletableFuture<AuthUserGrantRoleResponse> userGrantRole(ByteSequence user, ByteSequence role);

  /** Takes a role from a user. */
  CompletableFuture<AuthUserRevokeRoleResponse> userRevokeRole(
      ByteSequence user, ByteSequence role);

  /** Adds a role. */
  CompletableFuture<AuthRoleAddResponse> roleAdd(ByteSequence role);

  /** Deletes a role. */
  CompletableFuture<AuthRoleDeleteResponse> roleDelete(ByteSequence role);

  /** Returns the permissions of a role. */
  CompletableFuture<AuthRoleGetResponse> roleGet(ByteSequence role);

  /** Lists the roles. */
  CompletableFuture<AuthRoleListResponse> roleList();

  /** Gives a role access to a range, or to one key if {@code end} is empty. */
  CompletableFuture<AuthRoleGrantPermissionResponse> roleGrantPermission(
      ByteSequence role, ByteSequence start, ByteSequence end, Permission.Type type);

  /** Takes back a permission for exactly this range. */
  CompletableFuture<AuthRoleRevokePermissionResponse> roleRevokePermission(
      ByteSequence role, ByteSequence start, ByteSequence end);
}
