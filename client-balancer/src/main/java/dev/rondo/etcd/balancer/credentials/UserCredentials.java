package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.files.FileText;
import java.nio.file.Path;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The credentials that the application has set on the builder: a password or a token, either fixed
 * or rotating. {@code toString} does not show any secret.
 *
 * @param name the term for these credentials in messages: "the password" or "the token"
 * @param builderMethod the builder method that received the credentials, as it appears in messages,
 *     such as {@code user(...)}
 * @param source creates the {@link TokenSource} for a new connection. Its arguments are a {@link
 *     Calls} that sends requests without a token, and a callback to run whenever there is a new
 *     token.
 */
public record UserCredentials(
    String name, String builderMethod, BiFunction<Calls, Runnable, TokenSource> source) {
  private static final String PASSWORD = "the password";
  private static final String TOKEN = "the token";
  private static final String USER = "user(...)";
  private static final String USER_FROM = "userFrom(...)";

  /** Returns credentials with a user name and a password. */
  public static UserCredentials password(String user, char[] password) {
    return password(user, password, USER);
  }

  /**
   * Returns credentials with a user name and a password.
   *
   * @param origin where the application has set them, for the message if etcd rejects them
   */
  public static UserCredentials password(String user, char[] password, String origin) {
    Account account = Account.of(user, password);
    return login(
        PASSWORD,
        USER,
        LoginRules.FIXED_PASSWORD,
        calls -> new PasswordAuthenticator(calls, account.copy(), origin));
  }

  /**
   * Returns credentials whose password is read from a file for each login. The file is also read
   * once now, so that an invalid file is reported immediately.
   */
  public static UserCredentials passwordFrom(String user, Path passwordFile) {
    return checked(() -> SecretFile.account(user, passwordFile));
  }

  /**
   * Returns credentials whose user name and password are read from files for each login. The files
   * are also read once now, so that an invalid file is reported immediately.
   */
  public static UserCredentials passwordFrom(Path userFile, Path passwordFile) {
    return checked(() -> SecretFile.account(SecretFile.text(userFile), passwordFile));
  }

  /**
   * Returns credentials that are requested from {@code supplier} for each login.
   *
   * @param toAccount converts the supplier's result to an account, which is erased after the login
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

  /**
   * Returns credentials whose token is read from a file whenever the client needs a new token. The
   * file is also read once now, so that an invalid file is reported immediately.
   */
  public static UserCredentials tokenFrom(Path file) {
    Supplier<String> read = () -> validToken("the token in " + file, SecretFile.text(file));
    var unused = read.get();
    return tokenFrom(read);
  }

  /**
   * Returns credentials whose token is requested from {@code supplier} whenever the client needs a
   * new token.
   */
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
