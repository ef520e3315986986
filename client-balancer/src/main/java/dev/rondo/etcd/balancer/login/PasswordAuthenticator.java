package dev.rondo.etcd.balancer.login;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthenticateRequest;
import dev.rondo.etcd.wire.AuthenticateResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Requests tokens with a user name and a password. Keeps the only copy of the password, and erases
 * it when closed.
 */
final class PasswordAuthenticator implements Login.Authenticator {
  private static final Rpc<AuthenticateRequest, AuthenticateResponse> AUTHENTICATE =
      Rpc.repeatable("login", AuthGrpc.getAuthenticateMethod(), AuthenticateResponse::getHeader);

  private final Calls calls;
  private final Account account;

  /**
   * Creates an authenticator.
   *
   * @param calls calls without a token
   * @param account erased by {@link #close}
   */
  PasswordAuthenticator(Calls calls, Account account) {
    this.calls = calls.with(calls.settings().with(call -> call.timeout(Login.TIMEOUT)));
    this.account = account;
  }

  @Override
  public CompletableFuture<String> authenticate() {
    return calls.call(AUTHENTICATE, account.toRequest(), AuthenticateResponse::getToken);
  }

  @Override
  public Optional<String> user() {
    return Optional.of(account.user());
  }

  @Override
  public void close() {
    account.erase();
  }
}
