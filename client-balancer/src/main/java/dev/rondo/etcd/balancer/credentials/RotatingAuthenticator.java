package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.balancer.internal.Calls;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * An authenticator for rotating credentials, which it reads again from a file or a supplier for
 * each login.
 */
final class RotatingAuthenticator<T> implements Login.Authenticator {
  private final CredentialsReader<T> reader;
  private final BiFunction<T, Duration, CompletableFuture<Token>> toToken;
  private final boolean isFromFiles; // only files are polled; a supplier may be expensive
  private volatile Optional<String> user = Optional.empty();
  private volatile short checksum; // of the account that the last login used

  private RotatingAuthenticator(
      Calls calls,
      Supplier<T> supplier,
      boolean isFromFiles,
      BiFunction<T, Duration, CompletableFuture<Token>> toToken) {
    // Do not use the application's executor, because all of its threads may be waiting for this
    // login.
    this.reader =
        new CredentialsReader<>(supplier, calls.background().executor(), calls.scheduler());
    this.toToken = toToken;
    this.isFromFiles = isFromFiles;
  }

  /**
   * Returns an authenticator that reads an account for each login, and erases the account
   * afterwards.
   */
  static Login.Authenticator ofAccounts(
      Calls calls, Supplier<Account> accounts, boolean isFromFiles, String builderMethod) {
    return new RotatingAuthenticator<>(
        calls,
        accounts,
        isFromFiles,
        (account, timeout) -> {
          var once = new PasswordAuthenticator(calls, account, builderMethod);
          return once.authenticate(timeout).whenComplete((token, failure) -> once.close());
        });
  }

  /**
   * Returns an authenticator for tokens that are issued elsewhere. It only reads each token, and
   * sends no request to etcd.
   */
  static Login.Authenticator ofTokens(Calls calls, Supplier<String> tokens) {
    return new RotatingAuthenticator<>(
        calls,
        tokens,
        /* isFromFiles= */ false,
        (text, timeout) ->
            CompletableFuture.completedFuture(Token.supplied(text, calls.scheduler())));
  }

  @Override
  public CompletableFuture<Token> authenticate(Duration timeout) {
    return reader.read().thenCompose(credentials -> logIn(credentials, timeout));
  }

  private CompletableFuture<Token> logIn(T credentials, Duration timeout) {
    if (credentials instanceof Account account) {
      user = Optional.of(account.user());
      checksum = account.checksum();
    }
    return toToken.apply(credentials, timeout);
  }

  @Override
  public CompletableFuture<Boolean> hasChanged() {
    return isFromFiles
        ? reader.read().thenApply(this::isNew)
        : CompletableFuture.completedFuture(false);
  }

  private boolean isNew(T credentials) {
    if (!(credentials instanceof Account account)) {
      return false;
    }
    boolean isNew = account.checksum() != checksum;
    account.erase();
    return isNew;
  }

  @Override
  public boolean waitsForCredentials() {
    return reader.isOverdue();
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
