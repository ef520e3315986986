package dev.rondo.etcd.balancer.login;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets tokens: when a token is first needed, and whenever a server refuses the current one, for
 * example because it has expired.
 *
 * <p>At most one login is in flight, and all waiting calls share it. It has a timeout of its own,
 * so that a call with a short deadline does not end it for the others. Each login costs etcd a slow
 * password hash and a log entry. So logins start at least 100 ms apart, and after the server has
 * refused one, further logins fail immediately for 500 ms.
 *
 * <p>Credentials that rotate change at their source and on the server at different moments. If they
 * are refused or cannot be read, calls go on waiting, and the login is repeated after those 500 ms.
 */
public final class Login implements TokenSource {
  /** The timeout of a login, independent of the calls that wait for it. */
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Logger log = LoggerFactory.getLogger(Login.class);

  private static final long REFUSAL_DELAY = Duration.ofMillis(500).toNanos();

  private final Authenticator authenticator;
  private final LoginRules rules;
  private final Scheduler scheduler;
  private final Runnable onToken;

  private final Object lock = new Object();
  private volatile @Nullable Token current; // written under the lock

  // All of this is guarded by the lock.
  private final Set<CompletableFuture<Token>> waiting = new LinkedHashSet<>();
  private boolean isInFlight; // or scheduled
  private @Nullable Long startedAt; // when the last login began
  private @Nullable EtcdException refusal; // of the last login
  private long refusedAt;
  private boolean isClosed;

  Login(Authenticator authenticator, LoginRules rules, Scheduler scheduler, Runnable onToken) {
    this.authenticator = authenticator;
    this.rules = rules;
    this.scheduler = scheduler;
    this.onToken = onToken;
  }

  /** Sends login requests. */
  interface Authenticator {
    /** Requests a token; fails with an {@link EtcdException}. */
    CompletableFuture<String> authenticate();

    /** See {@link TokenSource#user}. */
    default Optional<String> user() {
      return Optional.empty();
    }

    /** Erases all secrets. */
    void close();
  }

  @Override
  public @Nullable Token current() {
    return current;
  }

  @Override
  public CompletableFuture<Token> next() {
    CompletableFuture<Token> token = new CompletableFuture<>();
    synchronized (lock) {
      if (current != null) {
        return CompletableFuture.completedFuture(current);
      }
      if (isClosed) {
        return CompletableFuture.failedFuture(new CancellationException("the client was closed"));
      }
      if (refusal != null
          && !rules.waitsAfter(refusal.code())
          && scheduler.nanoTime() - refusedAt < REFUSAL_DELAY) {
        return CompletableFuture.failedFuture(refusal);
      }
      waiting.add(token);
    }
    var unused = token.whenComplete((found, failure) -> forget(token));
    begin();
    return token;
  }

  @SuppressWarnings("CollectionUndefinedEquality") // futures are equal by identity
  private void forget(CompletableFuture<Token> token) {
    synchronized (lock) {
      waiting.remove(token);
    }
  }

  @Override
  public Optional<EtcdException> refusal() {
    synchronized (lock) {
      return Optional.ofNullable(refusal);
    }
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
  public Optional<String> user() {
    return authenticator.user();
  }

  @Override
  public int maxRenewals() {
    return rules.maxRenewals();
  }

  /** Starts a login if somebody waits for one, delayed if the last one was too recent. */
  private void begin() {
    long pause;
    synchronized (lock) {
      if (isInFlight || waiting.isEmpty()) {
        return;
      }
      isInFlight = true;
      pause = nanosUntilNextLogin();
    }
    if (pause <= 0) {
      authenticate();
    } else {
      scheduler.after(Duration.ofNanos(pause), this::authenticate); // a close ends the wait
    }
  }

  private long nanosUntilNextLogin() {
    if (refusal != null) {
      return refusedAt + REFUSAL_DELAY - scheduler.nanoTime();
    }
    return startedAt == null ? 0 : startedAt + rules.interval().toNanos() - scheduler.nanoTime();
  }

  private void authenticate() {
    synchronized (lock) {
      startedAt = scheduler.nanoTime();
    }
    var unused = authenticator.authenticate().whenComplete(this::end);
  }

  private void end(@Nullable String text, @Nullable Throwable failure) {
    if (failure == null) {
      succeed(Objects.requireNonNull(text));
      return;
    }
    EtcdException known = failure(failure).orElse(null);
    if (known == null) {
      fail(failure);
    } else if (known.code() == Code.AUTH_NOT_ENABLED) {
      succeed(""); // until a server requires a user
    } else if (rules.waitsAfter(known.code())) {
      retry(known);
    } else {
      fail(known);
    }
  }

  private void succeed(String text) {
    Token token = new Token(text);
    List<CompletableFuture<Token>> served;
    synchronized (lock) {
      if (isClosed) {
        return; // close() has already failed the waiting calls
      }
      refusal = null;
      current = token;
      served = finish();
    }
    onToken.run();
    served.forEach(each -> each.complete(token));
  }

  private void retry(EtcdException failure) {
    boolean isNews;
    synchronized (lock) {
      if (isClosed) {
        return;
      }
      isNews = refusal == null || refusal.code() != failure.code();
      refusal = failure;
      refusedAt = scheduler.nanoTime();
      isInFlight = false;
    }
    if (isNews) {
      ConnectionLog.get().warn("calls wait for valid credentials: {}", failure.getMessage());
    }
    begin();
  }

  private void fail(Throwable failure) {
    List<CompletableFuture<Token>> failed;
    synchronized (lock) {
      if (isClosed) {
        return;
      }
      refusal = failure instanceof EtcdException known && isPermanent(known.code()) ? known : null;
      refusedAt = scheduler.nanoTime();
      failed = finish();
    }
    log.debug("the login failed", failure);
    failed.forEach(each -> each.completeExceptionally(failure));
  }

  /** Ends the login, and returns the futures that the caller completes outside of the lock. */
  private List<CompletableFuture<Token>> finish() {
    List<CompletableFuture<Token>> all = List.copyOf(waiting);
    waiting.clear();
    isInFlight = false;
    return all;
  }

  private static boolean isPermanent(Code code) {
    return !code.isTransient() && code != Code.DEADLINE_EXCEEDED;
  }

  @Override
  public void close() {
    List<CompletableFuture<Token>> failed;
    synchronized (lock) {
      isClosed = true;
      current = null;
      failed = finish();
    }
    authenticator.close();
    var closed = new CompletionException(new CancellationException("the client was closed"));
    failed.forEach(each -> each.completeExceptionally(closed));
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
