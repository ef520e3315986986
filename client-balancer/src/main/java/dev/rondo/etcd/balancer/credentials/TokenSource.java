package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.api.EtcdException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Provides the authentication token for the calls and streams of a {@code Connection}. Thread-safe.
 */
public sealed interface TokenSource permits StaticTokenSource, Login {
  /**
   * Returns the current token, or null if there is none and the caller has to use {@link #next}.
   */
  @Nullable Token current();

  /**
   * Returns a future for the current token, or for a new token if there is none. Each caller gets
   * its own future, so that completing or cancelling it does not affect other callers. The future
   * may complete on an I/O thread.
   */
  CompletableFuture<Token> next();

  /**
   * Discards {@code token} because a server has rejected it. Does nothing if the token is fixed, or
   * has already been replaced.
   */
  void refused(Token token);

  /**
   * Obtains a new token in the background, because one member has lost {@code token} in a restart.
   * The old token stays in use until the new one arrives.
   */
  default void replace(Token token) {}

  /**
   * Returns how many times one call or stream may request a new token after its token was rejected.
   */
  int maxRenewals();

  /**
   * Returns why the last login was rejected, or empty if it was not. A call that times out while
   * waiting for a token reports this reason.
   */
  Optional<EtcdException> refusal();

  /**
   * Returns whether there is no token because the supplier or file of the credentials is blocking.
   */
  default boolean waitsForCredentials() {
    return false;
  }

  /**
   * Returns the user name that the client logs in with. Returns empty if the application supplies
   * tokens, or if rotating credentials have not been read for a login yet.
   */
  Optional<String> user();

  /** Erases all secrets, and fails the futures that are waiting for a token. */
  void close();
}
