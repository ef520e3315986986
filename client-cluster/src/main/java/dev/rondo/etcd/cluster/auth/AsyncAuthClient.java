package dev.rondo.etcd.cluster.auth;

import static dev.rondo.etcd.balancer.internal.Wire.bytes;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Passwords;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.wire.AuthDisableRequest;
import dev.rondo.etcd.wire.AuthEnableRequest;
import dev.rondo.etcd.wire.AuthRoleAddRequest;
import dev.rondo.etcd.wire.AuthRoleDeleteRequest;
import dev.rondo.etcd.wire.AuthRoleGetRequest;
import dev.rondo.etcd.wire.AuthRoleGrantPermissionRequest;
import dev.rondo.etcd.wire.AuthRoleListRequest;
import dev.rondo.etcd.wire.AuthRoleRevokePermissionRequest;
import dev.rondo.etcd.wire.AuthStatusRequest;
import dev.rondo.etcd.wire.AuthUserAddRequest;
import dev.rondo.etcd.wire.AuthUserChangePasswordRequest;
import dev.rondo.etcd.wire.AuthUserDeleteRequest;
import dev.rondo.etcd.wire.AuthUserGetRequest;
import dev.rondo.etcd.wire.AuthUserGrantRoleRequest;
import dev.rondo.etcd.wire.AuthUserListRequest;
import dev.rondo.etcd.wire.AuthUserRevokeRoleRequest;
import dev.rondo.etcd.wire.UserAddOptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The asynchronous form of {@link AuthClient}: manages etcd's users, roles and permissions, and
 * returns futures instead of blocking. Get an instance from {@link AuthClient#async()}. Immutable
 * and thread-safe.
 *
 * <p>An invalid argument makes the method itself throw. Passwords are copied before the method
 * returns, so you can clear the array right away. If a call fails, its future completes
 * exceptionally with the exception that the blocking method would throw. Futures complete on
 * {@linkplain dev.rondo.etcd.balancer.Connection#executor() the connection's executor}, unless the
 * call settings specify another executor. Cancelling a future cancels the call.
 */
public class AsyncAuthClient {
  private final Calls calls;

  AsyncAuthClient(Calls calls) {
    this.calls = calls;
  }

  /**
   * Returns a copy of this client with modified call settings, such as a different timeout. This
   * client is not changed.
   *
   * @param changes modifies a builder that starts with this client's current settings
   */
  public AsyncAuthClient with(Consumer<CallSettings.Builder> changes) {
    return with(calls.settings().with(changes));
  }

  /**
   * Returns a copy of this client that uses {@code settings} instead of all of its current call
   * settings. This client is not changed.
   */
  public AsyncAuthClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new AsyncAuthClient(calls.with(settings));
  }

  /** Enables authentication in the cluster. See {@link AuthClient#enable}. */
  public CompletableFuture<Void> enable() {
    return change(Rpcs.Auth.ENABLE, AuthEnableRequest.getDefaultInstance());
  }

  /** Disables authentication in the cluster. See {@link AuthClient#disable}. */
  public CompletableFuture<Void> disable() {
    return change(Rpcs.Auth.DISABLE, AuthDisableRequest.getDefaultInstance());
  }

  /** Returns whether authentication is enabled. See {@link AuthClient#status}. */
  public CompletableFuture<AuthStatus> status() {
    return calls.call(
        Rpcs.Auth.STATUS,
        AuthStatusRequest.getDefaultInstance(),
        answer -> new AuthStatus(answer.getEnabled(), answer.getAuthRevision()));
  }

  /** Adds a user with a password. See {@link AuthClient#addUser(String, char[])}. */
  public CompletableFuture<Void> addUser(String user, char[] password) {
    requireNonNull(user, "user");
    requireNonNull(password, "password");
    return change(
        Rpcs.Auth.USER_ADD,
        AuthUserAddRequest.newBuilder()
            .setName(requireNonEmpty("user", user))
            .setPasswordBytes(encoded(password))
            .build());
  }

  /** Adds a user with a password. See {@link AuthClient#addUser(String, char[])}. */
  public CompletableFuture<Void> addUser(String user, String password) {
    requireNonNull(password, "password");
    return addUser(user, password.toCharArray());
  }

  /** Adds a user who has no password. See {@link AuthClient#addUserWithoutPassword}. */
  public CompletableFuture<Void> addUserWithoutPassword(String user) {
    requireNonNull(user, "user");
    return change(
        Rpcs.Auth.USER_ADD,
        AuthUserAddRequest.newBuilder()
            .setName(requireNonEmpty("user", user))
            .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
            .build());
  }

  /** Deletes a user. See {@link AuthClient#deleteUser}. */
  public CompletableFuture<Void> deleteUser(String user) {
    requireNonNull(user, "user");
    return removal(
        Rpcs.Auth.USER_DELETE,
        AuthUserDeleteRequest.newBuilder().setName(requireNonEmpty("user", user)).build(),
        Code.USER_NOT_FOUND);
  }

  /** Changes a user's password. See {@link AuthClient#changePassword(String, char[])}. */
  public CompletableFuture<Void> changePassword(String user, char[] password) {
    requireNonNull(user, "user");
    requireNonNull(password, "password");
    return change(
        Rpcs.Auth.USER_CHANGE_PASSWORD,
        AuthUserChangePasswordRequest.newBuilder()
            .setName(requireNonEmpty("user", user))
            .setPasswordBytes(encoded(password))
            .build());
  }

  /** Changes a user's password. See {@link AuthClient#changePassword(String, char[])}. */
  public CompletableFuture<Void> changePassword(String user, String password) {
    requireNonNull(password, "password");
    return changePassword(user, password.toCharArray());
  }

  /** Returns a user and the user's roles. See {@link AuthClient#user}. */
  public CompletableFuture<User> user(String user) {
    requireNonNull(user, "user");
    return calls.call(
        Rpcs.Auth.USER_GET,
        AuthUserGetRequest.newBuilder().setName(requireNonEmpty("user", user)).build(),
        answer -> new User(user, answer.getRolesList()));
  }

  /** Returns the names of all users. See {@link AuthClient#users}. */
  public CompletableFuture<List<String>> users() {
    return calls.call(
        Rpcs.Auth.USER_LIST,
        AuthUserListRequest.getDefaultInstance(),
        answer -> List.copyOf(answer.getUsersList()));
  }

  /** Grants a role to a user. See {@link AuthClient#grantRole}. */
  public CompletableFuture<Void> grantRole(String user, String role) {
    requireNonNull(user, "user");
    requireNonNull(role, "role");
    return change(
        Rpcs.Auth.USER_GRANT_ROLE,
        AuthUserGrantRoleRequest.newBuilder()
            .setUser(requireNonEmpty("user", user))
            .setRole(requireNonEmpty("role", role))
            .build());
  }

  /** Revokes a role from a user. See {@link AuthClient#revokeRole}. */
  public CompletableFuture<Void> revokeRole(String user, String role) {
    requireNonNull(user, "user");
    requireNonNull(role, "role");
    return removal(
        Rpcs.Auth.USER_REVOKE_ROLE,
        AuthUserRevokeRoleRequest.newBuilder()
            .setName(requireNonEmpty("user", user))
            .setRole(requireNonEmpty("role", role))
            .build(),
        Code.ROLE_NOT_GRANTED);
  }

  /** Adds a role without permissions. See {@link AuthClient#addRole}. */
  public CompletableFuture<Void> addRole(String role) {
    requireNonNull(role, "role");
    return change(
        Rpcs.Auth.ROLE_ADD,
        AuthRoleAddRequest.newBuilder().setName(requireNonEmpty("role", role)).build());
  }

  /** Deletes a role. See {@link AuthClient#deleteRole}. */
  public CompletableFuture<Void> deleteRole(String role) {
    requireNonNull(role, "role");
    return removal(
        Rpcs.Auth.ROLE_DELETE,
        AuthRoleDeleteRequest.newBuilder().setRole(requireNonEmpty("role", role)).build(),
        Code.ROLE_NOT_FOUND);
  }

  /** Returns a role and its permissions. See {@link AuthClient#role}. */
  public CompletableFuture<Role> role(String role) {
    requireNonNull(role, "role");
    return calls.call(
        Rpcs.Auth.ROLE_GET,
        AuthRoleGetRequest.newBuilder().setRole(requireNonEmpty("role", role)).build(),
        answer -> new Role(role, Permissions.fromWire(answer.getPermList())));
  }

  /** Returns the names of all roles. See {@link AuthClient#roles}. */
  public CompletableFuture<List<String>> roles() {
    return calls.call(
        Rpcs.Auth.ROLE_LIST,
        AuthRoleListRequest.getDefaultInstance(),
        answer -> List.copyOf(answer.getRolesList()));
  }

  /** Grants a permission to a role. See {@link AuthClient#grantPermission}. */
  public CompletableFuture<Void> grantPermission(String role, Permission permission) {
    requireNonNull(role, "role");
    requireNonNull(permission, "permission");
    return change(
        Rpcs.Auth.ROLE_GRANT_PERMISSION,
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName(requireNonEmpty("role", role))
            .setPerm(Permissions.toWire(permission))
            .build());
  }

  /** Revokes a permission from a role. See {@link AuthClient#revokePermission}. */
  public CompletableFuture<Void> revokePermission(String role, KeyRange range) {
    requireNonNull(role, "role");
    requireNonNull(range, "range");
    return removal(
        Rpcs.Auth.ROLE_REVOKE_PERMISSION,
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(requireNonEmpty("role", role))
            .setKey(bytes(range.start()))
            .setRangeEnd(bytes(range.end()))
            .build(),
        Code.PERMISSION_NOT_GRANTED);
  }

  private <Q, R> CompletableFuture<Void> change(Rpc<Q, R> rpc, Q request) {
    return calls.call(rpc, request, answer -> null);
  }

  /**
   * Sends a request that deletes or revokes a user, role or permission.
   *
   * <p>If an attempt has an unknown outcome and its retry finds that the object is gone, the first
   * attempt may have removed the object, so the call succeeds. There is no such rule for requests
   * that add an object: if a retry finds that the object already exists, another client may have
   * added it.
   *
   * @param gone the error code with which etcd reports that the object does not exist
   */
  private <Q, R> CompletableFuture<Void> removal(Rpc<Q, R> rpc, Q request, Code gone) {
    return calls.observe(rpc.operation(), steps -> removal(steps, rpc, request, gone));
  }

  private static <Q, R> CompletableFuture<Void> removal(
      Calls calls, Rpc<Q, R> rpc, Q request, Code gone) {
    CompletableFuture<Void> removed = calls.call(rpc, request, answer -> null);
    return Operations.chain(
        rpc.operation(),
        removed,
        (nothing, failure) ->
            failure instanceof EtcdException refused
                    && refused.code() == gone
                    && refused.outcome() == WriteOutcome.UNKNOWN
                ? CompletableFuture.completedFuture(null)
                : removed);
  }

  private static String requireNonEmpty(String what, String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException(what + " must not be empty");
    }
    return name;
  }

  private static ByteString encoded(char[] password) {
    return UnsafeByteOperations.unsafeWrap(Passwords.encoded(password));
  }

  @Override
  public String toString() {
    return "AsyncAuthClient[settings=" + calls.settings() + "]";
  }
}
