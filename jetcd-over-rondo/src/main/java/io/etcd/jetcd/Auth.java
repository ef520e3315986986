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
 * The client for authentication, which manages users, roles and permissions. Thread-safe.
 *
 * <p>The client's namespace is not applied to the keys in permissions. If a call fails, its future
 * fails with an {@code EtcdException}.
 */
public interface Auth extends CloseableClient {
  /** Enables authentication for the cluster. The user {@code root} must already exist. */
  CompletableFuture<AuthEnableResponse> authEnable();

  /** Disables authentication for the cluster. */
  CompletableFuture<AuthDisableResponse> authDisable();

  /** Adds a user. */
  CompletableFuture<AuthUserAddResponse> userAdd(ByteSequence user, ByteSequence password);

  /** Deletes a user. */
  CompletableFuture<AuthUserDeleteResponse> userDelete(ByteSequence user);

  /** Changes a user's password. */
  CompletableFuture<AuthUserChangePasswordResponse> userChangePassword(
      ByteSequence user, ByteSequence password);

  /** Returns a user's roles. */
  CompletableFuture<AuthUserGetResponse> userGet(ByteSequence user);

  /** Lists the users. */
  CompletableFuture<AuthUserListResponse> userList();

  /** Grants a role to a user. */
  CompletableFuture<AuthUserGrantRoleResponse> userGrantRole(ByteSequence user, ByteSequence role);

  /** Revokes a role from a user. */
  CompletableFuture<AuthUserRevokeRoleResponse> userRevokeRole(
      ByteSequence user, ByteSequence role);

  /** Adds a role. */
  CompletableFuture<AuthRoleAddResponse> roleAdd(ByteSequence role);

  /** Deletes a role. */
  CompletableFuture<AuthRoleDeleteResponse> roleDelete(ByteSequence role);

  /** Returns a role's permissions. */
  CompletableFuture<AuthRoleGetResponse> roleGet(ByteSequence role);

  /** Lists the roles. */
  CompletableFuture<AuthRoleListResponse> roleList();

  /**
   * Grants a role access to the keys from {@code start} (inclusive) to {@code end} (exclusive), or
   * to the single key {@code start} if {@code end} is empty.
   */
  CompletableFuture<AuthRoleGrantPermissionResponse> roleGrantPermission(
      ByteSequence role, ByteSequence start, ByteSequence end, Permission.Type type);

  /** Revokes the permission that a role was granted for exactly this key range. */
  CompletableFuture<AuthRoleRevokePermissionResponse> roleRevokePermission(
      ByteSequence role, ByteSequence start, ByteSequence end);
}
