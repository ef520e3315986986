package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.internal.CompletionExceptions;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.TokenRejection;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.GrowingTimeout;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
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
 * A {@link TokenSource} that obtains tokens by logging in. It logs in when a token is first needed,
 * and again whenever a server rejects the current token, for example because the token has expired.
 * If only a restarted member rejects the token, the token stays in use while a new one is obtained
 * in the background.
 *
 * <p>At most one login is in flight, and all waiting calls share it. The login has its own timeout,
 * so that a call with a short deadline does not cancel it for the other calls.
 *
 * <p>Each login costs etcd a slow password hash and a Raft log entry. Logins therefore keep a
 * minimum interval, and the client backs off exponentially after a login is rejected or times out.
 * With a fixed password, calls that need a token fail immediately during the backoff after a
 * rejection.
 *
 * <p>Rotating credentials never change at their source and in etcd at exactly the same moment, so a
 * failure may be temporary. If such credentials are rejected or cannot be read, calls keep waiting,
 * and the login is retried after the backoff.
 */
public final class Login implements TokenSource {

  private static final Logger log = LoggerFactory.getLogger(Login.class);

  private static final Duration MIN_BACKOFF = Duration.ofMillis(500);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(8);

  /**
   * The maximum random delay before a background login. All clients notice a restarted member at
   * the same time, so their logins must be spread out.
   */
  private static final Duration SPREAD = Duration.ofSeconds(5);

  private final Authenticator authenticator;
  private final LoginRules rules;
  private final Scheduler scheduler;
  private final Runnable onToken;

  private volatile @Nullable Token current; // written under the lock

  // The following fields are guarded by this object's lock.
  private final Set<CompletableFuture<Token>> waiting = new LinkedHashSet<>();
  private final Backoff backoff;
  private final GrowingTimeout timeout =
      new GrowingTimeout(Duration.ofMinutes(2), Duration.ofMinutes(4));
  private boolean isInFlight; // also true while a login is scheduled
  private long nextLoginAt; // the earliest time at which the next login may start
  private @Nullable EtcdException refusal; // why the last login was rejected, if it was
  private @Nullable Token outdated; // the token that a background login is replacing
  private boolean isClosed;

  Login(Authenticator authenticator, LoginRules rules, Scheduler scheduler, Runnable onToken) {
    this.authenticator = authenticator;
    this.rules = rules;
    this.scheduler = scheduler;
    this.onToken = onToken;
    this.backoff = new Backoff(scheduler, MIN_BACKOFF, MAX_BACKOFF, 0.5);
    this.nextLoginAt = scheduler.nanoTime();
  }

  /**
   * Obtains one token at a time, by sending a login request or by reading a token that the
   * application supplies.
   */
  interface Authenticator {
    /** Requests a token. On an error, the future fails with an {@link EtcdException}. */
    CompletableFuture<Token> authenticate(Duration timeout);

    /**
     * Checks whether the credentials have changed since the last login. The result is always false
     * if such a check could be expensive.
     */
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
      boolean isBackingOff = !isInFlight && nanosUntilNextLogin() > 0;
      if (isBackingOff && refusal != null && !rules.waitsAfter(refusal.code())) {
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
        ? TokenRejection.UNLIMITED_RENEWALS
        : rules.maxRenewals();
  }

  private void beginIfAwaited() {
    begin(() -> !waiting.isEmpty());
  }

  /**
   * Starts a login if one is needed and none is in flight. The login is delayed if the rate limit
   * or a backoff requires it.
   */
  private void begin(BooleanSupplier isNeeded) {
    synchronized (this) {
      if (isInFlight || !isNeeded.getAsBoolean()) {
        return;
      }
      isInFlight = true;
    }
    authenticateAfterBackoff();
  }

  /**
   * Logs in as soon as the rate limit and the backoff allow it. During the backoff after a
   * rejection, a password that comes from a file is checked every {@link #MIN_BACKOFF}, and a
   * change ends the backoff early. Closing the client cancels the wait.
   */
  private void authenticateAfterBackoff() {
    long pause;
    boolean wasRejected;
    synchronized (this) {
      pause = nanosUntilNextLogin();
      wasRejected = refusal != null;
    }
    if (pause <= 0) {
      authenticate();
    } else if (wasRejected && pause > MIN_BACKOFF.toNanos()) {
      scheduler.after(MIN_BACKOFF, this::checkCredentials);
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
                    authenticateAfterBackoff();
                  }
                });
  }

  private long nanosUntilNextLogin() {
    return nextLoginAt - scheduler.nanoTime();
  }

  /**
   * Sets the backoff after a failed login. The backoff grows only after a wrong password or a
   * timeout, because etcd may have spent a password hash on such a login. Other permanent errors
   * cause the minimum backoff. The caller must hold the lock.
   */
  private void backOffAfter(Code code) {
    outdated = null; // lets the next rejection of the token start another background login
    timeout.requestEnded(/* hasExpired= */ isTimeout(code));
    long grown = code == Code.AUTH_FAILED || isTimeout(code) ? backoff.next().toNanos() : 0;
    if (grown > 0 || isPermanent(code)) {
      nextLoginAt = scheduler.nanoTime() + Math.max(grown, MIN_BACKOFF.toNanos());
    }
  }

  /**
   * Returns whether this code means that a login has timed out, either in etcd or in the client.
   */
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
      succeed(Token.none(scheduler)); // send no token until a server requires authentication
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
    boolean shouldReport;
    synchronized (this) {
      if (isClosed) {
        return;
      }
      shouldReport = refusal == null || refusal.code() != failure.code();
      refusal = failure;
      backOffAfter(failure.code());
      isInFlight = false;
    }
    if (shouldReport) {
      ConnectionLog.get()
          .warn(
              "calls are waiting for valid credentials: {}. The client keeps trying; correct the"
                  + " credentials unless they are being rotated",
              failure.getMessage());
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
        backOffAfter(known.code());
      }
      failed = finish();
    }
    log.debug("the login failed: {}", failure.toString()); // the waiting calls report it
    failed.forEach(each -> each.completeExceptionally(failure));
    if (failure instanceof EtcdException known && isTimeout(known.code())) {
      begin(() -> current != null); // retry a background login, which no waiting call would restart
    }
  }

  /**
   * Marks the login as finished, and returns the waiting futures. The caller must complete them
   * after releasing the lock.
   */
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

  /**
   * Unwraps the failure of a future from {@link #next}. Returns empty if the failure is not an
   * {@link EtcdException}.
   */
  public static Optional<EtcdException> failure(Throwable failure) {
    return CompletionExceptions.unwrapped(failure) instanceof EtcdException login
        ? Optional.of(login)
        : Optional.empty();
  }
}
