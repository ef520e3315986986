package dev.rondo.etcd.balancer.login;

import dev.rondo.etcd.api.EtcdException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Provides the token for the calls and streams of a connection. Safe for use by many threads. */
public sealed interface TokenSource permits StaticTokenSource, Login {
  /** Returns the current token; null if the caller has to wait for {@link #next}. */
  @Nullable Token current();

  /**
   * Returns a future for the next token. Each caller gets its own future, so that completing or
   * cancelling it does not affect others. It may complete on an I/O thread.
   */
  CompletableFuture<Token> next();

  /** Discards {@code token}, because a server refused it, unless there can be no other. */
  void refused(Token token);

  /** Gets a successor for a token that one member has forgotten. It stays in use until then. */
  default void replace(Token token) {}

  /** Returns how many times a call or stream may request a new token after a refusal. */
  int maxRenewals();

  /** Returns why the last login was refused, for callers whose wait for a token has timed out. */
  Optional<EtcdException> refusal();

  /** Returns whether there is no token because the source of the credentials blocks. */
  default boolean waitsForCredentials() {
    return false;
  }

  /** Returns the name with which the client has last logged in; empty if it is given tokens. */
  Optional<String> user();

  /** Erases all secrets. Futures that wait for a token fail. */
  void close();
}
