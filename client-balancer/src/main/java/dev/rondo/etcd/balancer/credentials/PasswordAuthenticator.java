package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.wire.AuthenticateResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Logs in with a user name and a password. It owns its copy of the password, and erases that copy
 * when it is closed.
 */
final class PasswordAuthenticator implements Login.Authenticator {
  private final Calls calls;
  private final Account account;
  private final String builderMethod;

  /**
   * Creates an authenticator.
   *
   * @param calls sends the login requests, without a token
   * @param account the credentials, which {@link #close} erases
   * @param builderMethod the builder method that received the credentials, for the error message if
   *     etcd rejects them
   */
  PasswordAuthenticator(Calls calls, Account account, String builderMethod) {
    this.calls = calls;
    this.account = account;
    this.builderMethod = builderMethod;
  }

  @Override
  public CompletableFuture<Token> authenticate(Duration timeout) {
    return calls
        .within(timeout)
        .call(Rpcs.Auth.LOGIN, account.toRequest(), this::token)
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(withAdvice(failure)));
  }

  private Throwable withAdvice(Throwable failure) {
    EtcdException refusal = Login.failure(failure).orElse(null);
    if (refusal == null || refusal.code() != Code.AUTH_FAILED) {
      return failure;
    }
    String reason =
        refusal.reason()
            + ". Correct the user name or password given to "
            + builderMethod
            + (account.isUntrimmed()
                ? ": one of them ends with a line break or starts with a byte order mark"
                : "");
    return EtcdException.of(
        refusal.code(), refusal.outcome(), refusal.operation(), reason, refusal);
  }

  private Token token(AuthenticateResponse response) {
    MemberKey issuer = calls.memberWithId(response.getHeader().getMemberId()).orElse(null);
    return Token.issued(response.getToken(), issuer, calls.scheduler());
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
