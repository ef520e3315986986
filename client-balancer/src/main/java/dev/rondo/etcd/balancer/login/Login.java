package dev.rondo.etcd.balancer.login;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.TokenRefusal;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets tokens for a user with a password: when a token is first needed, and whenever a server
 * refuses the current one, for example because it has expired.
 *
 * <p>At most one login is in flight, and all waiting calls share it. It has a timeout of its own,
 * so that a call with a short deadline does not end it for the others. Each login costs etcd a slow
 * password hash and a log entry. So logins start at least 100 ms apart, and after the server has
 * refused one, further logins fail immediately for 500 ms.
 */
public final class Login implements TokenSource {
  /** The timeout of a login, independent of the calls that wait for it. */
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Logger log = LoggerFactory.getLogger(Login.class);

  private static final long MIN_LOGIN_INTERVAL = Duration.ofMillis(100).toNanos();
  private static final long REFUSAL_DELAY = Duration.ofMillis(500).toNanos();

  private final Authenticator authenticator;
  private final ScheduledExecutorService scheduler;
  private final LongSupplier nanoTime;
  private final Runnable onToken;

  private final Object lock = new Object();
  private volatile @Nullable Token current; // written under the lock

  // All of this is guarded by the lock.
  private @Nullable CompletableFuture<Token> inFlight;
  private @Nullable Long startedAt; // when the last login began
  private @Nullable EtcdException refusal; // of the last login
  private long refusedAt;
  private boolean isClosed;

  Login(
      Authenticator authenticator,
      ScheduledExecutorService scheduler,
      LongSupplier nanoTime,
      Runnable onToken) {
    this.authenticator = authenticator;
    this.scheduler = scheduler;
    this.nanoTime = nanoTime;
    this.onToken = onToken;
  }

  /** Sends login requests. */
  interface Authenticator {
    /** Requests a token; fails with an {@link EtcdException}. */
    CompletableFuture<String> authenticate();

    /** Erases all secrets. */
    void close();
  }

  @Override
  public @Nullable Token current() {
    return current;
  }

  @Override
  public CompletableFuture<Token> next() {
    CompletableFuture<Token> login;
    synchronized (lock) {
      if (current != null) {
        return CompletableFuture.completedFuture(current);
      }
      if (isClosed) {
        return CompletableFuture.failedFuture(new CancellationException("the client was closed"));
      }
      if (refusal != null && nanoTime.getAsLong() - refusedAt < REFUSAL_DELAY) {
        return CompletableFuture.failedFuture(refusal);
      }
      if (inFlight != null) {
        return inFlight.copy();
      }
      login = new CompletableFuture<>();
      inFlight = login;
    }
    CompletableFuture<Token> waiting = login.copy();
    begin(login);
    return waiting;
  }

  @Override
  public void refused(Token token) {
    synchronized (lock) {
      if (current == token) {
        current = null;
        log.debug("a server refused the token");
      }
    }
  }

  @Override
  public int maxRenewals() {
    return TokenRefusal.MAX_TOKEN_RENEWALS;
  }

  /** Starts a login, delayed if the last one started less than 100 ms ago. */
  private void begin(CompletableFuture<Token> login) {
    long pause;
    synchronized (lock) {
      pause = startedAt == null ? 0 : startedAt + MIN_LOGIN_INTERVAL - nanoTime.getAsLong();
    }
    if (pause <= 0) {
      authenticate(login);
      return;
    }
    try {
      var unused = scheduler.schedule(() -> authenticate(login), pause, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      end(login, null, e); // the connection was closed concurrently
    }
  }

  private void authenticate(CompletableFuture<Token> login) {
    synchronized (lock) {
      startedAt = nanoTime.getAsLong();
    }
    var unused =
        authenticator.authenticate().whenComplete((text, failure) -> end(login, text, failure));
  }

  private void end(
      CompletableFuture<Token> login, @Nullable String text, @Nullable Throwable failure) {
    if (failure != null && isAuthOff(failure)) {
      succeed(login, ""); // until a server requires a user
    } else if (failure != null) {
      fail(login, failure);
    } else {
      succeed(login, Objects.requireNonNull(text));
    }
  }

  private static boolean isAuthOff(Throwable failure) {
    return failure instanceof EtcdException refused && refused.code() == Code.AUTH_NOT_ENABLED;
  }

  private void succeed(CompletableFuture<Token> login, String text) {
    Token token = new Token(text);
    synchronized (lock) {
      if (isClosed) {
        return; // close() has already failed the waiting calls
      }
      inFlight = null;
      refusal = null;
      current = token;
    }
    onToken.run();
    login.complete(token);
  }

  private void fail(CompletableFuture<Token> login, Throwable failure) {
    synchronized (lock) {
      if (isClosed) {
        return;
      }
      inFlight = null;
      if (failure instanceof EtcdException refused && isPermanent(refused.code())) {
        refusal = refused;
        refusedAt = nanoTime.getAsLong();
      }
    }
    log.debug("the login failed", failure);
    login.completeExceptionally(failure);
  }

  private static boolean isPermanent(Code code) {
    return !code.isTransient() && code != Code.DEADLINE_EXCEEDED;
  }

  @Override
  public void close() {
    CompletableFuture<Token> waiting;
    synchronized (lock) {
      isClosed = true;
      current = null;
      waiting = inFlight;
      inFlight = null;
    }
    authenticator.close();
    if (waiting != null) {
      waiting.completeExceptionally(new CancellationException("the client was closed"));
    }
  }

  /** Returns the exception of a failed login from the failure of a future of {@link #next}. */
  public static Optional<EtcdException> failure(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return cause instanceof EtcdException login ? Optional.of(login) : Optional.empty();
  }
}
