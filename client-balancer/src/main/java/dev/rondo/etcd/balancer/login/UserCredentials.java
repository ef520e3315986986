package dev.rondo.etcd.balancer.login;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.FileText;
import java.nio.file.Path;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The credentials of a connection's user. {@code toString} does not show them.
 *
 * @param name how messages call these credentials
 * @param builderMethod the method that was given these credentials, as messages write it
 * @param source returns the source of tokens for a new connection, from calls without a token and
 *     an action that runs whenever there is a new token
 */
public record UserCredentials(
    String name, String builderMethod, BiFunction<Calls, Runnable, TokenSource> source) {
  private static final String PASSWORD = "the password";
  private static final String TOKEN = "the token";
  private static final String USER = "user(...)";
  private static final String USER_FROM = "userFrom(...)";

  /** Returns credentials with a user name and a password. */
  public static UserCredentials password(String user, char[] password) {
    Account account = Account.of(user, password);
    return login(
        PASSWORD,
        USER,
        LoginRules.FIXED_PASSWORD,
        calls -> new PasswordAuthenticator(calls, account.copy(), USER));
  }

  /** Returns credentials with a password that is checked now, and read for each login. */
  public static UserCredentials passwordFrom(String user, Path passwordFile) {
    return checked(() -> SecretFile.account(user, passwordFile));
  }

  /**
   * Returns credentials with a name and a password that are checked now, and read for each login.
   */
  public static UserCredentials passwordFrom(Path userFile, Path passwordFile) {
    return checked(() -> SecretFile.account(SecretFile.text(userFile), passwordFile));
  }

  /**
   * Returns credentials that are requested for each login.
   *
   * @param toAccount returns an account that the login may erase
   */
  public static <T> UserCredentials passwordFrom(
      Supplier<T> supplier, Function<T, Account> toAccount) {
    return rotating(() -> toAccount.apply(supplied(supplier.get())), /* isFromFiles= */ false);
  }

  private static UserCredentials rotating(Supplier<Account> accounts, boolean isFromFiles) {
    return login(
        PASSWORD,
        USER_FROM,
        LoginRules.ROTATING_PASSWORD,
        calls -> RotatingAuthenticator.ofAccounts(calls, accounts, isFromFiles, USER_FROM));
  }

  private static UserCredentials checked(Supplier<Account> files) {
    files.get().erase();
    return rotating(files, /* isFromFiles= */ true);
  }

  /** Returns credentials with a token that was issued elsewhere. */
  public static UserCredentials token(String text) {
    String token = validToken("token", text);
    return new UserCredentials(
        TOKEN,
        "token(...)",
        (login, onToken) -> new StaticTokenSource(Token.supplied(token, login.scheduler())));
  }

  /** Returns credentials with a token that is checked now, and read whenever one is needed. */
  public static UserCredentials tokenFrom(Path file) {
    Supplier<String> read = () -> validToken("the token in " + file, SecretFile.text(file));
    var unused = read.get();
    return tokenFrom(read);
  }

  /** Returns credentials with a token that is requested whenever one is needed. */
  public static UserCredentials tokenFrom(Supplier<String> supplier) {
    return login(
        TOKEN,
        "tokenFrom(...)",
        LoginRules.ROTATING_TOKEN,
        calls ->
            RotatingAuthenticator.ofTokens(
                calls, () -> validToken("token", supplied(supplier.get()))));
  }

  private static UserCredentials login(
      String name,
      String builderMethod,
      LoginRules rules,
      Function<Calls, Login.Authenticator> authenticator) {
    return new UserCredentials(
        name,
        builderMethod,
        (calls, onToken) ->
            new Login(authenticator.apply(calls), rules, calls.scheduler(), onToken));
  }

  private static <T> T supplied(@Nullable T value) {
    if (value == null) {
      throw new InvalidCredentialsException("the supplier returned null");
    }
    return value;
  }

  private static String validToken(String name, String given) {
    String text = FileText.strip(given);
    if (text.isEmpty()) {
      throw new InvalidCredentialsException(name + " must not be empty");
    }
    if (text.chars().anyMatch(letter -> letter <= ' ' || letter > '~')) {
      throw new InvalidCredentialsException(name + " must contain only visible ASCII characters");
    }
    return text;
  }
}
