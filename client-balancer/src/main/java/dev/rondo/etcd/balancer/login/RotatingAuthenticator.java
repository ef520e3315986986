package dev.rondo.etcd.balancer.login;

import dev.rondo.etcd.balancer.internal.Calls;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads the credentials anew for each login. */
final class RotatingAuthenticator<T> implements Login.Authenticator {
  private final CredentialsReader<T> reader;
  private final Function<T, CompletableFuture<String>> toToken;
  private volatile Optional<String> user = Optional.empty();

  private RotatingAuthenticator(
      Calls calls, Supplier<T> supplier, Function<T, CompletableFuture<String>> toToken) {
    // not the application's executor, whose threads may all wait for this login
    this.reader =
        new CredentialsReader<>(supplier, calls.background().executor(), calls.scheduler());
    this.toToken = toToken;
  }

  /** Returns an authenticator that logs in with each account once, and then erases it. */
  static Login.Authenticator ofAccounts(
      Calls calls, Supplier<Account> accounts, String builderMethod) {
    return new RotatingAuthenticator<>(
        calls,
        accounts,
        account -> {
          var once = new PasswordAuthenticator(calls, account, builderMethod);
          return once.authenticate().whenComplete((token, failure) -> once.close());
        });
  }

  /** Returns an authenticator that needs no server, because its tokens are issued elsewhere. */
  static Login.Authenticator ofTokens(Calls calls, Supplier<String> tokens) {
    return new RotatingAuthenticator<>(calls, tokens, CompletableFuture::completedFuture);
  }

  @Override
  public CompletableFuture<String> authenticate() {
    return reader.read().thenCompose(this::logIn);
  }

  private CompletableFuture<String> logIn(T credentials) {
    if (credentials instanceof Account account) {
      user = Optional.of(account.user());
    }
    return toToken.apply(credentials);
  }

  @Override
  public Optional<String> user() {
    return user;
  }

  @Override
  public void close() {
    reader.close();
  }
}
