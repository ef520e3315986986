package dev.rondo.etcd.balancer.login;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.wire.AuthenticateResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Requests tokens with a user name and a password. Keeps the only copy of the password, and erases
 * it when closed.
 *
 * <p>Only the server knows whether a line end belongs to a name or a password. So both readings are
 * tried, starting with the one that was last accepted, or else with the one that was given.
 */
final class PasswordAuthenticator implements Login.Authenticator {
  private final Calls calls;
  private final Account account;
  private final String builderMethod;
  private volatile boolean prefersTrimmed;

  /**
   * Creates an authenticator.
   *
   * @param calls calls without a token
   * @param account erased by {@link #close}
   * @param builderMethod the method that was given the account, which a refusal names
   */
  PasswordAuthenticator(Calls calls, Account account, String builderMethod) {
    this.calls = calls.with(calls.settings().with(call -> call.timeout(Login.TIMEOUT)));
    this.account = account;
    this.builderMethod = builderMethod;
  }

  @Override
  public CompletableFuture<String> authenticate() {
    return sendEachReading()
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(withAdvice(failure)));
  }

  private Throwable withAdvice(Throwable failure) {
    if (!isRefusal(failure)) {
      return failure;
    }
    EtcdException refusal = Login.failure(failure).orElseThrow();
    String reason = refusal.reason() + ". Correct the name or the password of " + builderMethod;
    return EtcdException.of(
        refusal.code(), refusal.outcome(), refusal.operation(), reason, refusal);
  }

  private CompletableFuture<String> sendEachReading() {
    Account trimmed = account.trimmed();
    if (trimmed == null) {
      return send(account);
    }
    boolean isTrimmedFirst = prefersTrimmed;
    return send(isTrimmedFirst ? trimmed : account)
        .exceptionallyCompose(
            failure ->
                isRefusal(failure)
                    ? switchTo(isTrimmedFirst ? account : trimmed)
                    : CompletableFuture.failedFuture(failure));
  }

  private static boolean isRefusal(Throwable failure) {
    return Login.failure(failure).filter(known -> known.code() == Code.AUTH_FAILED).isPresent();
  }

  private CompletableFuture<String> switchTo(Account reading) {
    return send(reading)
        .thenApply(
            token -> {
              prefersTrimmed = !reading.equals(account);
              return token;
            });
  }

  private CompletableFuture<String> send(Account reading) {
    return calls.call(Rpcs.Auth.LOGIN, reading.toRequest(), AuthenticateResponse::getToken);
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
