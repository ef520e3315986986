package dev.rondo.etcd.cluster.auth;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import java.util.List;
import java.util.function.Consumer;

/**
 * Manages users, roles and permissions, and enables and disables authentication. Safe for use by
 * many threads.
 *
 * <p>Connections log in automatically; see {@link ConnectionBuilder#user(String, char[])}. Users
 * have roles, and roles have permissions. Authentication can be enabled once the user {@code root}
 * exists and has the role {@code root}. That role need not be added:
 *
 * <pre>{@code
 * AuthClient auth = AuthClient.over(connection);
 * auth.addUser("root", rootPassword);
 * auth.grantRole("root", "root");
 * auth.addRole("orders");
 * auth.grantPermission("orders", Permission.readWrite(KeyRange.prefix("orders/")));
 * auth.addUser("shop", shopPassword);
 * auth.grantRole("shop", "orders");
 * auth.enable();
 * }</pre>
 *
 * <p>While authentication is enabled, only users with the role {@code root} may call these methods.
 * Other users receive {@code PERMISSION_DENIED}, and connections without a user {@code USER_EMPTY}.
 * But every user may read its own entry and its own roles.
 *
 * <p>All methods throw an {@link EtcdException} if the call fails; each method lists the codes that
 * callers may want to handle. If a change may have been applied, the exception is an {@link
 * OutcomeUnknownException}, unless {@link CallSettings.Builder#idempotent} allows the retry. If
 * such a retry finds that the object to remove no longer exists, the call succeeds. Names and
 * passwords must not be empty.
 */
public class AuthClient {
  private final Calls calls;
  private final AsyncAuthClient direct; // completes on I/O threads: only for Blocking.await

  AuthClient(Calls calls) {
    this.calls = calls;
    this.direct = new AsyncAuthClient(calls);
  }

  /** Returns a client that uses {@code connection}. The caller closes the connection. */
  public static AuthClient over(Connection connection) {
    return new AuthClient(Calls.over(connection));
  }

  /** Returns a client with changed call settings; {@code changes} receives the current ones. */
  public AuthClient with(Consumer<CallSettings.Builder> changes) {
    return with(calls.settings().with(changes));
  }

  /** Returns a client with these call settings in place of all current ones. */
  public AuthClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new AuthClient(calls.with(settings));
  }

  /** Returns a client with the same operations that does not block. */
  public AsyncAuthClient async() {
    return new AsyncAuthClient(calls.async());
  }

  /**
   * Enables authentication. Has no effect if it is already enabled.
   *
   * <p>Fails with {@code ROOT_USER_NOT_EXIST}, and with {@code ROOT_ROLE_NOT_EXIST} if that user
   * does not have the role {@code root}.
   */
  public void enable() {
    Blocking.await(direct.enable());
  }

  /**
   * Disables authentication but keeps users, roles and permissions. Has no effect if it is already
   * disabled.
   */
  public void disable() {
    Blocking.await(direct.disable());
  }

  /**
   * Returns whether authentication is enabled.
   *
   * <p>Servers up to 3.4 do not support this and fail with {@code UNIMPLEMENTED}. Servers of 3.5
   * and 3.6 respond only to authenticated users while authentication is enabled.
   */
  public AuthStatus status() {
    return Blocking.await(direct.status());
  }

  /**
   * Adds a user with a password.
   *
   * <p>Fails with {@code USER_ALREADY_EXIST}.
   *
   * @param password is copied; the caller may clear the array immediately
   */
  public void addUser(String user, char[] password) {
    Blocking.await(direct.addUser(user, password));
  }

  /** Adds a user with a password; see {@link #addUser(String, char[])}. */
  public void addUser(String user, String password) {
    requireNonNull(password, "password");
    addUser(user, password.toCharArray());
  }

  /**
   * Adds a user who cannot log in with a password. Servers identify such a user by the common name
   * of a client certificate.
   *
   * <p>Fails with {@code USER_ALREADY_EXIST}.
   */
  public void addUserWithoutPassword(String user) {
    Blocking.await(direct.addUserWithoutPassword(user));
  }

  /**
   * Deletes a user. Its tokens become invalid.
   *
   * <p>Fails with {@code USER_NOT_FOUND}, and with {@code INVALID_AUTH_MANAGEMENT} for {@code root}
   * while authentication is enabled.
   */
  public void deleteUser(String user) {
    Blocking.await(direct.deleteUser(user));
  }

  /**
   * Changes the password of a user. Connections that use the old password fail with {@code
   * AUTH_FAILED} as soon as they need a new token.
   *
   * <p>Fails with {@code USER_NOT_FOUND}.
   *
   * @param password is copied; the caller may clear the array immediately
   */
  public void changePassword(String user, char[] password) {
    Blocking.await(direct.changePassword(user, password));
  }

  /** Changes the password of a user; see {@link #changePassword(String, char[])}. */
  public void changePassword(String user, String password) {
    requireNonNull(password, "password");
    changePassword(user, password.toCharArray());
  }

  /**
   * Returns a user and its roles.
   *
   * <p>Fails with {@code USER_NOT_FOUND}.
   */
  public User user(String user) {
    return Blocking.await(direct.user(user));
  }

  /** Returns the names of all users. */
  public List<String> users() {
    return Blocking.await(direct.users());
  }

  /**
   * Grants a role to a user. Has no effect if the user already has it.
   *
   * <p>Fails with {@code USER_NOT_FOUND} and {@code ROLE_NOT_FOUND}.
   */
  public void grantRole(String user, String role) {
    Blocking.await(direct.grantRole(user, role));
  }

  /**
   * Revokes a role from a user.
   *
   * <p>Fails with {@code USER_NOT_FOUND} and {@code ROLE_NOT_GRANTED}, and with {@code
   * INVALID_AUTH_MANAGEMENT} for the role {@code root} of the user {@code root} while
   * authentication is enabled.
   */
  public void revokeRole(String user, String role) {
    Blocking.await(direct.revokeRole(user, role));
  }

  /**
   * Adds a role without permissions.
   *
   * <p>Fails with {@code ROLE_ALREADY_EXIST}.
   */
  public void addRole(String role) {
    Blocking.await(direct.addRole(role));
  }

  /**
   * Deletes a role and revokes it from all users.
   *
   * <p>Fails with {@code ROLE_NOT_FOUND}, and with {@code INVALID_AUTH_MANAGEMENT} for {@code root}
   * while authentication is enabled.
   */
  public void deleteRole(String role) {
    Blocking.await(direct.deleteRole(role));
  }

  /**
   * Returns a role and its permissions.
   *
   * <p>Fails with {@code ROLE_NOT_FOUND}.
   */
  public Role role(String role) {
    return Blocking.await(direct.role(role));
  }

  /** Returns the names of all roles. */
  public List<String> roles() {
    return Blocking.await(direct.roles());
  }

  /**
   * Grants a permission to a role. Replaces an existing permission for exactly the same range.
   *
   * <p>Fails with {@code ROLE_NOT_FOUND}.
   */
  public void grantPermission(String role, Permission permission) {
    Blocking.await(direct.grantPermission(role, permission));
  }

  /**
   * Revokes the permission for exactly this range from a role.
   *
   * <p>Fails with {@code ROLE_NOT_FOUND} and {@code PERMISSION_NOT_GRANTED}.
   */
  public void revokePermission(String role, KeyRange range) {
    Blocking.await(direct.revokePermission(role, range));
  }

  @Override
  public String toString() {
    return "AuthClient[settings=" + calls.settings() + "]";
  }
}
