package dev.rondo.etcd.balancer.login;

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
 *
 * <p>Credentials that come from a file often end with a line break, and only the server knows
 * whether that line break is part of the user name or password. So if etcd rejects one form of the
 * credentials (as given, or trimmed), the other form is tried. The form that etcd last accepted is
 * sent first. Initially, that is the form as given.
 */
final class PasswordAuthenticator implements Login.Authenticator {
  private final Calls calls;
  private final Account account;
  private final String builderMethod;
  private volatile boolean prefersTrimmed;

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
    return sendEachForm(timeout)
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(withAdvice(failure)));
  }

  private Throwable withAdvice(Throwable failure) {
    if (!isRejection(failure)) {
      return failure;
    }
    EtcdException refusal = Login.failure(failure).orElseThrow();
    String reason =
        refusal.reason() + ". Correct the user name or password given to " + builderMethod;
    return EtcdException.of(
        refusal.code(), refusal.outcome(), refusal.operation(), reason, refusal);
  }

  private CompletableFuture<Token> sendEachForm(Duration timeout) {
    Account trimmed = account.trimmed();
    if (trimmed == null) {
      return send(account, timeout);
    }
    boolean isTrimmedFirst = prefersTrimmed;
    return send(isTrimmedFirst ? trimmed : account, timeout)
        .exceptionallyCompose(
            failure ->
                isRejection(failure)
                    ? switchTo(isTrimmedFirst ? account : trimmed, timeout)
                    : CompletableFuture.failedFuture(failure));
  }

  private static boolean isRejection(Throwable failure) {
    return Login.failure(failure).filter(known -> known.code() == Code.AUTH_FAILED).isPresent();
  }

  private CompletableFuture<Token> switchTo(Account form, Duration timeout) {
    return send(form, timeout)
        .thenApply(
            token -> {
              prefersTrimmed = !form.equals(account);
              return token;
            });
  }

  private CompletableFuture<Token> send(Account form, Duration timeout) {
    return calls.within(timeout).call(Rpcs.Auth.LOGIN, form.toRequest(), this::token);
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
