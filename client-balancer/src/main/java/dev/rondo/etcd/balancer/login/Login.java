package dev.rondo.etcd.balancer.login;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.TokenRefusal;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.GrowingTimeout;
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
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets tokens: when a token is first needed, and whenever a server refuses the current one, for
 * example because it has expired. One that only a restarted member refuses stays in use meanwhile.
 *
 * <p>At most one login is in flight, and all waiting calls share it. It has a timeout of its own,
 * so that a call with a short deadline does not end it for the others. Each login costs etcd a slow
 * password hash and a log entry. So logins start at least 100 ms apart, and one that is refused or
 * times out is followed by a pause, which grows. After a refusal, further logins fail immediately
 * during that pause.
 *
 * <p>Credentials that rotate change at their source and on the server at different moments. If they
 * are refused or cannot be read, calls go on waiting, and the login is repeated after the pause.
 */
public final class Login implements TokenSource {

  private static final Logger log = LoggerFactory.getLogger(Login.class);

  private static final Duration MIN_PAUSE = Duration.ofMillis(500);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(8);

  /** All clients find a restarted member at once, so they spread their logins over this time. */
  private static final Duration SPREAD = Duration.ofSeconds(5);

  private final Authenticator authenticator;
  private final LoginRules rules;
  private final Scheduler scheduler;
  private final Runnable onToken;

  private volatile @Nullable Token current; // written under the lock

  // All of this is guarded by the lock of this object.
  private final Set<CompletableFuture<Token>> waiting = new LinkedHashSet<>();
  private final Backoff backoff;
  private final GrowingTimeout timeout =
      new GrowingTimeout(Duration.ofMinutes(2), Duration.ofMinutes(4));
  private boolean isInFlight; // or scheduled
  private long nextLoginAt; // at the earliest
  private @Nullable EtcdException refusal; // of the last login
  private @Nullable Token outdated; // a successor is on its way
  private boolean isClosed;

  Login(Authenticator authenticator, LoginRules rules, Scheduler scheduler, Runnable onToken) {
    this.authenticator = authenticator;
    this.rules = rules;
    this.scheduler = scheduler;
    this.onToken = onToken;
    this.backoff = new Backoff(scheduler, MIN_PAUSE, MAX_PAUSE, 0.5);
    this.nextLoginAt = scheduler.nanoTime();
  }

  /** Sends login requests. */
  interface Authenticator {
    /** Requests a token; fails with an {@link EtcdException}. */
    CompletableFuture<Token> authenticate(Duration timeout);

    /** Finds out whether the credentials differ from those of the last login, if that is cheap. */
    default CompletableFuture<Boolean> hasChanged() {
      return CompletableFuture.completedFuture(false);
    }

    /** See {@link TokenSource#waitsForCredentials}. */
    default boolean waitsForCredentials() {
      return false;
    }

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
    synchronized (this) {
      if (current != null) {
        return CompletableFuture.completedFuture(current);
      }
      if (isClosed) {
        return CompletableFuture.failedFuture(new CancellationException("the client was closed"));
      }
      boolean isPausing = !isInFlight && nanosUntilNextLogin() > 0;
      if (isPausing && refusal != null && !rules.waitsAfter(refusal.code())) {
        return CompletableFuture.failedFuture(refusal);
      }
      waiting.add(token);
    }
    var unused = token.whenComplete((found, failure) -> forget(token));
    beginIfAwaited();
    return token;
  }

  @SuppressWarnings("CollectionUndefinedEquality") // futures are equal by identity
  private synchronized void forget(CompletableFuture<Token> token) {
    waiting.remove(token);
  }

  @Override
  public synchronized Optional<EtcdException> refusal() {
    return Optional.ofNullable(refusal);
  }

  @Override
  public synchronized void refused(Token token) {
    if (current == token) {
      current = null;
      log.debug("a server rejected the token; discarding it");
    }
  }

  @Override
  public void replace(Token token) {
    synchronized (this) {
      if (current != token || outdated == token) {
        return;
      }
      outdated = token;
    }
    scheduler.after(
        Duration.ofNanos(scheduler.random().nextLong(SPREAD.toNanos())),
        () -> begin(() -> current == token));
  }

  @Override
  public boolean waitsForCredentials() {
    return current == null && authenticator.waitsForCredentials();
  }

  @Override
  public Optional<String> user() {
    return authenticator.user();
  }

  @Override
  public synchronized int maxRenewals() {
    return current != null && current == outdated
        ? TokenRefusal.UNLIMITED_RENEWALS
        : rules.maxRenewals();
  }

  private void beginIfAwaited() {
    begin(() -> !waiting.isEmpty());
  }

  /** Starts a login if one is needed, delayed if the last one was too recent. */
  private void begin(BooleanSupplier isNeeded) {
    synchronized (this) {
      if (isInFlight || !isNeeded.getAsBoolean()) {
        return;
      }
      isInFlight = true;
    }
    authenticateAfterPause();
  }

  /** Other credentials end the pause after a refusal, and a close ends any. */
  private void authenticateAfterPause() {
    long pause;
    boolean wasRefused;
    synchronized (this) {
      pause = nanosUntilNextLogin();
      wasRefused = refusal != null;
    }
    if (pause <= 0) {
      authenticate();
    } else if (wasRefused && pause > MIN_PAUSE.toNanos()) {
      scheduler.after(MIN_PAUSE, this::checkCredentials);
    } else {
      scheduler.after(Duration.ofNanos(pause), this::authenticate);
    }
  }

  private void checkCredentials() {
    var unused =
        authenticator
            .hasChanged()
            .whenComplete(
                (hasChanged, failure) -> {
                  if (failure == null && hasChanged) {
                    authenticate();
                  } else {
                    authenticateAfterPause();
                  }
                });
  }

  private long nanosUntilNextLogin() {
    return nextLoginAt - scheduler.nanoTime();
  }

  /** The pause grows if etcd may have hashed the password in vain. Called with the lock held. */
  private void pauseAfter(Code code) {
    outdated = null; // the next refusal may ask again
    timeout.requestEnded(/* hasExpired= */ isTimeout(code));
    long grown = code == Code.AUTH_FAILED || isTimeout(code) ? backoff.next().toNanos() : 0;
    if (grown > 0 || isPermanent(code)) {
      nextLoginAt = scheduler.nanoTime() + Math.max(grown, MIN_PAUSE.toNanos());
    }
  }

  /** Returns whether a login has taken too long for etcd or for this client. */
  public static boolean isTimeout(Code code) {
    return switch (code) {
      case DEADLINE_EXCEEDED,
          SERVER_DEADLINE_EXCEEDED,
          TIMEOUT,
          TIMEOUT_DUE_TO_LEADER_FAIL,
          TIMEOUT_DUE_TO_CONNECTION_LOST ->
          true;
      default -> false;
    };
  }

  private void authenticate() {
    synchronized (this) {
      nextLoginAt = scheduler.nanoTime() + rules.interval().toNanos();
    }
    var unused = authenticator.authenticate(timeout.current()).whenComplete(this::end);
  }

  private void end(@Nullable Token token, @Nullable Throwable failure) {
    if (failure == null) {
      succeed(Objects.requireNonNull(token));
      return;
    }
    EtcdException known = failure(failure).orElse(null);
    if (known == null) {
      fail(failure);
    } else if (known.code() == Code.AUTH_NOT_ENABLED) {
      succeed(Token.none(scheduler)); // until a server requires a user
    } else if (rules.waitsAfter(known.code())) {
      retry(known);
    } else {
      fail(known);
    }
  }

  private void succeed(Token token) {
    List<CompletableFuture<Token>> served;
    synchronized (this) {
      if (isClosed) {
        return; // close() has already failed the waiting calls
      }
      refusal = null;
      backoff.reset();
      timeout.requestEnded(/* hasExpired= */ false);
      current = token;
      served = finish();
    }
    onToken.run();
    served.forEach(each -> each.complete(token));
  }

  private void retry(EtcdException failure) {
    boolean isNews;
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isNews = refusal == null || refusal.code() != failure.code();
      refusal = failure;
      pauseAfter(failure.code());
      isInFlight = false;
    }
    if (isNews) {
      ConnectionLog.get().warn("calls are waiting for valid credentials: {}", failure.getMessage());
    }
    beginIfAwaited();
  }

  private void fail(Throwable failure) {
    List<CompletableFuture<Token>> failed;
    synchronized (this) {
      if (isClosed) {
        return;
      }
      refusal = failure instanceof EtcdException known && isPermanent(known.code()) ? known : null;
      if (failure instanceof EtcdException known) {
        pauseAfter(known.code());
      }
      failed = finish();
    }
    log.debug("the login failed: {}", failure.toString()); // its callers get the exception
    failed.forEach(each -> each.completeExceptionally(failure));
    if (failure instanceof EtcdException known && isTimeout(known.code())) {
      begin(() -> current != null); // nobody else would repeat a login in the background
    }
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
    synchronized (this) {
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
