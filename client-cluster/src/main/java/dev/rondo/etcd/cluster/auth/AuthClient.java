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
 * Manages etcd's users, roles and permissions (role-based access control), and enables or disables
 * authentication in the cluster. Get an instance from {@code Etcd.auth()} or {@link #over}.
 * Immutable and thread-safe.
 *
 * <p>You do not need this class to authenticate. Pass your credentials to {@link
 * ConnectionBuilder#user(String, char[])}, and the connection logs in automatically.
 *
 * <p>Users have roles, and roles have permissions for key ranges. Before you can enable
 * authentication, a user named {@code root} must exist and have the role {@code root}. You can
 * grant that role without calling {@link #addRole} for it first:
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
 * Calls by other users fail with {@code PERMISSION_DENIED}, and calls over a connection without
 * credentials fail with {@code USER_EMPTY}. As an exception, all users may call {@link #user} for
 * themselves and {@link #role} for their own roles.
 *
 * <p>The methods block; {@link #async()} returns a client that does not. An empty user name, role
 * name or password causes an {@link IllegalArgumentException}. If a call fails, the method throws
 * an {@link EtcdException}. Each method documents the {@linkplain EtcdException#code() error codes}
 * that you may want to handle.
 *
 * <p>If the client cannot tell whether etcd has applied a change, it throws an {@link
 * OutcomeUnknownException}. You can let the client retry such a change instead, with {@link
 * CallSettings.Builder#idempotent}. If the retry of a delete or revoke then finds that the user,
 * role or permission is already gone, the call succeeds.
 */
public class AuthClient {
  private final Calls calls;

  /**
   * Implements the blocking methods. Its futures complete on I/O threads, so they may only be
   * passed to {@link Blocking#await}, and must never reach the application.
   */
  private final AsyncAuthClient direct;

  AuthClient(Calls calls) {
    this.calls = calls;
    this.direct = new AsyncAuthClient(calls);
  }

  /**
   * Returns a client that sends its calls over {@code connection}. The client does not own the
   * connection, so you remain responsible for closing the connection.
   */
  public static AuthClient over(Connection connection) {
    return new AuthClient(Calls.over(connection));
  }

  /**
   * Returns a copy of this client with modified call settings, such as a different timeout. This
   * client is not changed.
   *
   * @param changes modifies a builder that starts with this client's current settings
   */
  public AuthClient with(Consumer<CallSettings.Builder> changes) {
    return with(calls.settings().with(changes));
  }

  /**
   * Returns a copy of this client that uses {@code settings} instead of all of its current call
   * settings. This client is not changed.
   */
  public AuthClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new AuthClient(calls.with(settings));
  }

  /** Returns a client that has the same operations, but returns futures instead of blocking. */
  public AsyncAuthClient async() {
    return new AsyncAuthClient(calls.async());
  }

  /**
   * Enables authentication in the cluster. Has no effect if authentication is already enabled.
   *
   * <p>Fails with {@code ROOT_USER_NOT_EXIST} if there is no user named {@code root}, and with
   * {@code ROOT_ROLE_NOT_EXIST} if that user does not have the role {@code root}.
   */
  public void enable() {
    Blocking.await(direct.enable());
  }

  /**
   * Disables authentication in the cluster. Users, roles and permissions are kept. Has no effect if
   * authentication is already disabled.
   */
  public void disable() {
    Blocking.await(direct.disable());
  }

  /**
   * Returns whether authentication is enabled in the cluster.
   *
   * <p>etcd 3.4 and older do not support this call, so it fails with {@code UNIMPLEMENTED}. On etcd
   * 3.5 and 3.6, only authenticated users can make this call while authentication is enabled.
   */
  public AuthStatus status() {
    return Blocking.await(direct.status());
  }

  /**
   * Adds a user with a password.
   *
   * <p>Fails with {@code USER_ALREADY_EXIST} if a user with this name exists.
   *
   * @param password the user's password. The client copies it, so you can clear the array
   *     afterwards.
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
   * Adds a user who has no password, and authenticates with a TLS client certificate (mutual TLS)
   * instead. etcd takes the user name from the certificate's common name (CN).
   *
   * <p>Fails with {@code USER_ALREADY_EXIST} if a user with this name exists.
   */
  public void addUserWithoutPassword(String user) {
    Blocking.await(direct.addUserWithoutPassword(user));
  }

  /**
   * Deletes a user, and invalidates the user's authentication tokens.
   *
   * <p>Fails with {@code USER_NOT_FOUND} if the user does not exist, and with {@code
   * INVALID_AUTH_MANAGEMENT} if you try to delete the user {@code root} while authentication is
   * enabled.
   */
  public void deleteUser(String user) {
    Blocking.await(direct.deleteUser(user));
  }

  /**
   * Changes a user's password. On connections that are configured with the old password, calls fail
   * with {@code AUTH_FAILED} as soon as the connection needs a new authentication token.
   *
   * <p>Fails with {@code USER_NOT_FOUND} if the user does not exist.
   *
   * @param password the new password. The client copies it, so you can clear the array afterwards.
   */
  public void changePassword(String user, char[] password) {
    Blocking.await(direct.changePassword(user, password));
  }

  /** Changes a user's password; see {@link #changePassword(String, char[])}. */
  public void changePassword(String user, String password) {
    requireNonNull(password, "password");
    changePassword(user, password.toCharArray());
  }

  /**
   * Returns a user and the names of the user's roles.
   *
   * <p>Fails with {@code USER_NOT_FOUND} if the user does not exist.
   */
  public User user(String user) {
    return Blocking.await(direct.user(user));
  }

  /** Returns the names of all users. */
  public List<String> users() {
    return Blocking.await(direct.users());
  }

  /**
   * Grants a role to a user. Has no effect if the user already has the role.
   *
   * <p>Fails with {@code USER_NOT_FOUND} or {@code ROLE_NOT_FOUND} if the user or the role does not
   * exist.
   */
  public void grantRole(String user, String role) {
    Blocking.await(direct.grantRole(user, role));
  }

  /**
   * Revokes a role from a user.
   *
   * <p>Fails with {@code USER_NOT_FOUND} if the user does not exist, and with {@code
   * ROLE_NOT_GRANTED} if the user does not have the role. Fails with {@code
   * INVALID_AUTH_MANAGEMENT} if you try to revoke the role {@code root} from the user {@code root}
   * while authentication is enabled.
   */
  public void revokeRole(String user, String role) {
    Blocking.await(direct.revokeRole(user, role));
  }

  /**
   * Adds a role. The role has no permissions until you call {@link #grantPermission}.
   *
   * <p>Fails with {@code ROLE_ALREADY_EXIST} if a role with this name exists.
   */
  public void addRole(String role) {
    Blocking.await(direct.addRole(role));
  }

  /**
   * Deletes a role and revokes it from all users.
   *
   * <p>Fails with {@code ROLE_NOT_FOUND} if the role does not exist, and with {@code
   * INVALID_AUTH_MANAGEMENT} if you try to delete the role {@code root} while authentication is
   * enabled.
   */
  public void deleteRole(String role) {
    Blocking.await(direct.deleteRole(role));
  }

  /**
   * Returns a role and its permissions.
   *
   * <p>Fails with {@code ROLE_NOT_FOUND} if the role does not exist.
   */
  public Role role(String role) {
    return Blocking.await(direct.role(role));
  }

  /** Returns the names of all roles. */
  public List<String> roles() {
    return Blocking.await(direct.roles());
  }

  /**
   * Grants a permission to a role. If the role already has a permission for exactly the same key
   * range, the new permission replaces it.
   *
   * <p>Fails with {@code ROLE_NOT_FOUND} if the role does not exist.
   */
  public void grantPermission(String role, Permission permission) {
    Blocking.await(direct.grantPermission(role, permission));
  }

  /**
   * Revokes a role's permission for a key range. The range must be exactly the one for which the
   * permission was granted.
   *
   * <p>Fails with {@code ROLE_NOT_FOUND} if the role does not exist, and with {@code
   * PERMISSION_NOT_GRANTED} if the role has no permission for exactly this range.
   */
  public void revokePermission(String role, KeyRange range) {
    Blocking.await(direct.revokePermission(role, range));
  }

  @Override
  public String toString() {
    return "AuthClient[settings=" + calls.settings() + "]";
  }
}
