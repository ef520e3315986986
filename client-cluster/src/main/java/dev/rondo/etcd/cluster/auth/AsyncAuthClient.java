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
 * Manages users, roles and permissions without blocking. Has the operations of {@link AuthClient},
 * but returns futures. Safe for use by many threads.
 *
 * <p>Arguments are checked, and passwords copied, before a method returns. If a call fails, its
 * future completes with the exception that the blocking method would throw. Futures complete on the
 * executor of the connection. Cancelling a future cancels the call.
 */
public class AsyncAuthClient {
  private final Calls calls;

  AsyncAuthClient(Calls calls) {
    this.calls = calls;
  }

  /** Returns a client with changed call settings; {@code changes} receives the current ones. */
  public AsyncAuthClient with(Consumer<CallSettings.Builder> changes) {
    return with(calls.settings().with(changes));
  }

  /** Returns a client with these call settings in place of all current ones. */
  public AsyncAuthClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new AsyncAuthClient(calls.with(settings));
  }

  /** See {@link AuthClient#enable}. */
  public CompletableFuture<Void> enable() {
    return change(Rpcs.Auth.ENABLE, AuthEnableRequest.getDefaultInstance());
  }

  /** See {@link AuthClient#disable}. */
  public CompletableFuture<Void> disable() {
    return change(Rpcs.Auth.DISABLE, AuthDisableRequest.getDefaultInstance());
  }

  /** See {@link AuthClient#status}. */
  public CompletableFuture<AuthStatus> status() {
    return calls.call(
        Rpcs.Auth.STATUS,
        AuthStatusRequest.getDefaultInstance(),
        answer -> new AuthStatus(answer.getEnabled(), answer.getAuthRevision()));
  }

  /** See {@link AuthClient#addUser(String, char[])}. */
  public CompletableFuture<Void> addUser(String user, char[] password) {
    requireNonNull(user, "user");
    requireNonNull(password, "password");
    return change(
        Rpcs.Auth.USER_ADD,
        AuthUserAddRequest.newBuilder()
            .setName(named("user", user))
            .setPasswordBytes(encoded(password))
            .build());
  }

  /** See {@link AuthClient#addUser(String, char[])}. */
  public CompletableFuture<Void> addUser(String user, String password) {
    requireNonNull(password, "password");
    return addUser(user, password.toCharArray());
  }

  /** See {@link AuthClient#addUserWithoutPassword}. */
  public CompletableFuture<Void> addUserWithoutPassword(String user) {
    requireNonNull(user, "user");
    return change(
        Rpcs.Auth.USER_ADD,
        AuthUserAddRequest.newBuilder()
            .setName(named("user", user))
            .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
            .build());
  }

  /** See {@link AuthClient#deleteUser}. */
  public CompletableFuture<Void> deleteUser(String user) {
    requireNonNull(user, "user");
    return removal(
        Rpcs.Auth.USER_DELETE,
        AuthUserDeleteRequest.newBuilder().setName(named("user", user)).build(),
        Code.USER_NOT_FOUND);
  }

  /** See {@link AuthClient#changePassword(String, char[])}. */
  public CompletableFuture<Void> changePassword(String user, char[] password) {
    requireNonNull(user, "user");
    requireNonNull(password, "password");
    return change(
        Rpcs.Auth.USER_CHANGE_PASSWORD,
        AuthUserChangePasswordRequest.newBuilder()
            .setName(named("user", user))
            .setPasswordBytes(encoded(password))
            .build());
  }

  /** See {@link AuthClient#changePassword(String, char[])}. */
  public CompletableFuture<Void> changePassword(String user, String password) {
    requireNonNull(password, "password");
    return changePassword(user, password.toCharArray());
  }

  /** See {@link AuthClient#user}. */
  public CompletableFuture<User> user(String user) {
    requireNonNull(user, "user");
    return calls.call(
        Rpcs.Auth.USER_GET,
        AuthUserGetRequest.newBuilder().setName(named("user", user)).build(),
        answer -> new User(user, answer.getRolesList()));
  }

  /** See {@link AuthClient#users}. */
  public CompletableFuture<List<String>> users() {
    return calls.call(
        Rpcs.Auth.USER_LIST,
        AuthUserListRequest.getDefaultInstance(),
        answer -> List.copyOf(answer.getUsersList()));
  }

  /** See {@link AuthClient#grantRole}. */
  public CompletableFuture<Void> grantRole(String user, String role) {
    requireNonNull(user, "user");
    requireNonNull(role, "role");
    return change(
        Rpcs.Auth.USER_GRANT_ROLE,
        AuthUserGrantRoleRequest.newBuilder()
            .setUser(named("user", user))
            .setRole(named("role", role))
            .build());
  }

  /** See {@link AuthClient#revokeRole}. */
  public CompletableFuture<Void> revokeRole(String user, String role) {
    requireNonNull(user, "user");
    requireNonNull(role, "role");
    return removal(
        Rpcs.Auth.USER_REVOKE_ROLE,
        AuthUserRevokeRoleRequest.newBuilder()
            .setName(named("user", user))
            .setRole(named("role", role))
            .build(),
        Code.ROLE_NOT_GRANTED);
  }

  /** See {@link AuthClient#addRole}. */
  public CompletableFuture<Void> addRole(String role) {
    requireNonNull(role, "role");
    return change(
        Rpcs.Auth.ROLE_ADD, AuthRoleAddRequest.newBuilder().setName(named("role", role)).build());
  }

  /** See {@link AuthClient#deleteRole}. */
  public CompletableFuture<Void> deleteRole(String role) {
    requireNonNull(role, "role");
    return removal(
        Rpcs.Auth.ROLE_DELETE,
        AuthRoleDeleteRequest.newBuilder().setRole(named("role", role)).build(),
        Code.ROLE_NOT_FOUND);
  }

  /** See {@link AuthClient#role}. */
  public CompletableFuture<Role> role(String role) {
    requireNonNull(role, "role");
    return calls.call(
        Rpcs.Auth.ROLE_GET,
        AuthRoleGetRequest.newBuilder().setRole(named("role", role)).build(),
        answer -> new Role(role, Permissions.read(answer.getPermList())));
  }

  /** See {@link AuthClient#roles}. */
  public CompletableFuture<List<String>> roles() {
    return calls.call(
        Rpcs.Auth.ROLE_LIST,
        AuthRoleListRequest.getDefaultInstance(),
        answer -> List.copyOf(answer.getRolesList()));
  }

  /** See {@link AuthClient#grantPermission}. */
  public CompletableFuture<Void> grantPermission(String role, Permission permission) {
    requireNonNull(role, "role");
    requireNonNull(permission, "permission");
    return change(
        Rpcs.Auth.ROLE_GRANT_PERMISSION,
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName(named("role", role))
            .setPerm(Permissions.written(permission))
            .build());
  }

  /** See {@link AuthClient#revokePermission}. */
  public CompletableFuture<Void> revokePermission(String role, KeyRange range) {
    requireNonNull(role, "role");
    requireNonNull(range, "range");
    return removal(
        Rpcs.Auth.ROLE_REVOKE_PERMISSION,
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(named("role", role))
            .setKey(bytes(range.start()))
            .setRangeEnd(bytes(range.end()))
            .build(),
        Code.PERMISSION_NOT_GRANTED);
  }

  private <Q, R> CompletableFuture<Void> change(Rpc<Q, R> rpc, Q request) {
    return calls.call(rpc, request, answer -> null);
  }

  /**
   * Removes something. If a retry finds that it no longer exists, an earlier attempt with an
   * unknown outcome may have removed it, so the call succeeds. Additions do not work this way: if
   * the object already exists, another client may have added it.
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

  private static String named(String what, String name) {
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
