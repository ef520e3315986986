package dev.rondo.etcd.companion.auth;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.companion.lease.Lessor;
import dev.rondo.etcd.wire.ResponseHeader;
import io.grpc.Status;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The accounts and tokens of one member. Only the applying thread changes the accounts; any thread
 * may read them.
 */
public final class AuthState {
  private final Tokens tokens;
  private final Lessor leases;
  private volatile Accounts accounts = Accounts.NONE;

  /**
   * Creates the state of a new cluster, without users and with authentication off.
   *
   * @param tokenTtl how long a token lasts after its last use
   */
  public AuthState(Lessor leases, Duration tokenTtl, LongSupplier nanoTime) {
    this.leases = leases;
    this.tokens = new Tokens(tokenTtl, nanoTime);
  }

  /**
   * Returns who a client is. While authentication is off, nobody is logged in.
   *
   * @throws EtcdErrorException INVALID_AUTH_TOKEN
   */
  public Requester identify(Caller caller) {
    return identify(accounts, caller);
  }

  private Requester identify(Accounts now, Caller caller) {
    var token = caller.token();
    if (!now.isEnabled() || token.isEmpty()) {
      return Requester.getDefaultInstance();
    }
    var user = tokens.use(token.get()).orElseThrow(EtcdError.INVALID_AUTH_TOKEN::exception);
    return Requester.newBuilder().setUser(user).setAuthRevision(now.revision()).build();
  }

  /**
   * Returns what a caller may do now.
   *
   * @throws EtcdErrorException INVALID_AUTH_TOKEN
   */
  public AccessRights rights(Caller caller) {
    var now = caller == Caller.SERVER ? Accounts.NONE : accounts;
    return new AccessRights(now, identify(now, caller), leases);
  }

  /** Returns what a client that was identified earlier may do now. */
  public AccessRights rights(Requester requester) {
    return new AccessRights(accounts, requester, leases);
  }

  /** Checks a password, which takes about 0.1 s. Throws etcd's refusal. */
  public CheckedLogin checkPassword(String name, String password) {
    var user = userToLogIn(name);
    if (user.getNoPassword()) {
      throw Status.UNKNOWN
          .withDescription("auth: authentication failed, password was given for no password user")
          .asRuntimeException();
    }
    if (!user.hasPassword() || !PasswordHashes.matches(password, user.getPassword())) {
      throw EtcdError.AUTH_FAILED.exception();
    }
    return new CheckedLogin(user);
  }

  private UserAccount userToLogIn(String name) {
    var now = accounts;
    if (!now.isEnabled()) {
      throw EtcdError.AUTH_NOT_ENABLED.exception();
    }
    var user = now.users().get(name);
    if (user == null) {
      throw EtcdError.AUTH_FAILED.exception();
    }
    return user;
  }

  /**
   * Applies the command of the log entry {@code index}. A refusal is thrown, and changes nothing.
   */
  public MessageLite apply(long index, AuthCommand command, ResponseHeader header) {
    accounts = changed(command);
    switch (command.getRequestCase()) {
      case LOGIN -> logIn(index, command.getLogin());
      case DISABLE -> tokens.forgetAll();
      case USER_DELETE -> tokens.forget(command.getUserDelete().getName());
      case USER_CHANGE_PASSWORD -> tokens.forget(command.getUserChangePassword().getName());
      default -> {
        // The tokens stay, and have the new permissions.
      }
    }
    return AuthResponses.to(command, accounts, index, header);
  }

  private Accounts changed(AuthCommand command) {
    var now = accounts;
    return switch (command.getRequestCase()) {
      case INITIALIZE ->
          now.revision() == Accounts.NONE.revision() ? Accounts.of(command.getInitialize()) : now;
      case ENABLE -> now.enable();
      case DISABLE -> now.disable();
      case USER_ADD -> now.addUser(command.getUserAdd());
      case USER_DELETE -> now.deleteUser(command.getUserDelete().getName());
      case USER_CHANGE_PASSWORD -> now.changePassword(command.getUserChangePassword());
      case USER_GRANT_ROLE ->
          now.grantRole(command.getUserGrantRole().getUser(), command.getUserGrantRole().getRole());
      case USER_REVOKE_ROLE ->
          now.revokeRole(
              command.getUserRevokeRole().getName(), command.getUserRevokeRole().getRole());
      case ROLE_ADD -> now.addRole(command.getRoleAdd().getName());
      case ROLE_DELETE -> now.deleteRole(command.getRoleDelete().getRole());
      case ROLE_GRANT_PERMISSION -> now.grantPermission(command.getRoleGrantPermission());
      case ROLE_REVOKE_PERMISSION -> now.revokePermission(command.getRoleRevokePermission());
      case STATUS, LOGIN, USER_GET, USER_LIST, ROLE_GET, ROLE_LIST, REQUEST_NOT_SET -> now;
    };
  }

  private void logIn(long index, AcceptedLogin login) {
    if (!userToLogIn(login.getUser()).getPassword().equals(login.getPassword())) {
      throw EtcdError.AUTH_FAILED.exception();
    }
    tokens.add(new SimpleToken(login.getSecretHash(), index), login.getUser());
  }

  /** Forgets the tokens of all logins up to the log entry {@code index}, applied or not. */
  public void forgetTokens(long index) {
    tokens.forgetThrough(index);
  }

  /** Returns the accounts as they are now. Tokens are not saved. */
  public StoredAccounts save() {
    return accounts.stored();
  }

  /** Replaces the accounts, and forgets all tokens, because their passwords may have changed. */
  public void load(StoredAccounts stored) {
    tokens.forgetAll();
    accounts = Accounts.of(stored);
  }
}
