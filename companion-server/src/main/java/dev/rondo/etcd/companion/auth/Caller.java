package dev.rondo.etcd.companion.auth;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Who asks for something: a client, with the token that it has sent, or the server itself. */
public final class Caller {
  /** The server itself, which may do everything. */
  public static final Caller SERVER = new Caller(null);

  /** A client that has sent no token. */
  public static final Caller ANONYMOUS = new Caller(null);

  private final @Nullable SimpleToken token;

  private Caller(@Nullable SimpleToken token) {
    this.token = token;
  }

  /** Returns a client that has sent this text as its token. */
  public static Caller with(String token) {
    return new Caller(SimpleToken.parse(token));
  }

  /** Returns the index of the log entry with the caller's login; 0 if there is none. */
  public long loginIndex() {
    return token == null ? 0 : token.index();
  }

  Optional<SimpleToken> token() {
    return Optional.ofNullable(token);
  }
}
