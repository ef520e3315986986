package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.TokenRefusal;
import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.balancer.login.TokenSource;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.PickRequest;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A unary call: its first attempt, and the retries that the rules and the deadline allow. It is the
 * future that the caller holds. If the caller cancels or completes it, the attempt in flight is
 * cancelled.
 *
 * <p>The first attempt is made directly, so that most calls do not pay for retries. Failsafe takes
 * over only if that attempt fails and may be retried. Attempts are made one after the other, so
 * their state needs no lock.
 */
final class UnaryCall<Q, R, T> extends CompletableFuture<T> implements Blocking.Awaited {
  private static final int MAX_REPORTED_FAILURES = 8;

  private final GrpcCalls calls;
  private final CallContext context;
  private final Rpc<Q, R> rpc;
  private final Q request;
  private final Function<? super R, ? extends T> result;
  private final RestoreDetector.StorePosition startPosition;
  private final Deadline deadline;

  /** The attempt in flight; null between two attempts. */
  private volatile @Nullable ClientCall<Q, R> current;

  private volatile @Nullable Future<?> pendingRetry;
  private volatile @Nullable Future<?> pendingToken;
  private volatile @Nullable AttemptFailure last;
  private volatile int attempts;
  private int tokenRenewals; // how many attempts were repeated with a new token
  private volatile WriteOutcome worstOutcome = WriteOutcome.NOT_APPLIED;

  /** Created when the first attempt has failed, because most calls do not need it. */
  private @Nullable RetrySequence retries;

  UnaryCall(GrpcCalls calls, Rpc<Q, R> rpc, Q request, Function<? super R, ? extends T> result) {
    this.calls = calls;
    this.context = calls.context();
    this.rpc = rpc;
    this.request = request;
    this.result = result;
    this.startPosition = calls.history().latest();
    this.deadline = Deadline.after(calls.timeoutNanos(), TimeUnit.NANOSECONDS);
  }

  void start() {
    if (!context.inFlight().enter(calls.isLogin())) {
      finish(null, InFlightCalls.closed(rpc.operation()));
      return;
    }
    attempt(
        Set.of(),
        (response, failure) -> {
          if (failure != null && mayRetry(failure)) {
            retry(failure);
          } else {
            end(response, failure);
          }
        });
  }

  private void attempt(Set<Endpoint> avoided, AttemptCallback<R> attemptCallback) {
    TokenSource tokens = calls.tokens();
    if (tokens == null) {
      attempt(avoided, null, attemptCallback);
    } else {
      new AuthenticatedAttempt(tokens, avoided, attemptCallback).attempt();
    }
  }

  private void attempt(
      Set<Endpoint> avoided, @Nullable Token token, AttemptCallback<R> attemptCallback) {
    int earlier = attempts; // not atomic, because there is one attempt at a time
    CallAttempt attempt =
        new CallAttempt(
            new PickRequest(
                requiredMember(),
                earlier,
                avoided,
                calls.pinned(),
                calls.settings().isWaitForReady()),
            switch (rpc.kind()) {
              case READ, REPEATABLE -> CallAttempt.Kind.READ;
              case BLOCKING -> CallAttempt.Kind.BLOCKING;
              case WRITE -> CallAttempt.Kind.WRITE;
            });
    attempts = earlier + 1;
    CallOptions options = attempt.addTo(GrpcCalls.OPTIONS.withDeadline(deadline));
    ClientCall<Q, R> call = context.channel().newCall(rpc.method(), options);
    current = call;
    // A stream of requests stays open until the response: etcd's grpc-proxy drops the responses of
    // one that has ended.
    boolean isStream = !rpc.method().getType().clientSendsOneMessage();
    call.start(
        new ResponseListener(attempt, attemptCallback, isStream ? call::halfClose : null),
        GrpcCalls.headers(rpc, token));
    call.request(2); // one response, and another one to detect a server that sends too many
    call.sendMessage(request);
    if (!isStream) {
      call.halfClose();
    }
    if (isDone()) {
      // between two attempts, stop() had nothing to cancel
      call.cancel("the caller gave up", null);
    }
  }

  private RequiredMember requiredMember() {
    if (rpc.requiresLeader()) {
      return rpc.kind() == Rpc.Idempotency.READ ? RequiredMember.QUORUM : RequiredMember.LEADER;
    }
    return rpc.isServedByLearners() ? RequiredMember.ANY : RequiredMember.VOTERS;
  }

  private boolean mayRetry(AttemptFailure failure) {
    boolean isNews = failure != last; // Failsafe passes the first failure a second time
    last = failure;
    if (isNews && failure.endpoint() != null) {
      refused(failure.endpoint(), failure.code());
    }
    if (rpc.kind() != Rpc.Idempotency.READ && failure.outcome(request) == WriteOutcome.UNKNOWN) {
      worstOutcome = WriteOutcome.UNKNOWN;
    }
    current = null; // before the check for a closed connection: see connectionClosed()
    return !isDone()
        && (calls.pinned() == null || wasRefusedThere(failure))
        && !deadline.isExpired()
        && !context.inFlight().isClosed()
        && (calls.settings().isWaitForReady() || !context.reachability().isOutage())
        && RetryRules.mayRetry(failure, rpc, calls.settings());
  }

  /** Returns whether the server was reached, but has certainly not processed the request. */
  private static boolean wasRefusedThere(AttemptFailure failure) {
    return failure.isUnprocessed() && failure.endpoint() != null;
  }

  /** Reports refusals that show a change of the member: it is a learner, or has no leader. */
  private void refused(Endpoint endpoint, Code code) {
    if (code == Code.NOT_SUPPORTED_FOR_LEARNER || code == Code.NO_LEADER) {
      context.channel().refused(endpoint, code);
    }
    if (code == Code.NOT_SUPPORTED_FOR_LEARNER
        && context.reachability().isConnectedBeyond(Set.of(endpoint))) {
      int counted = attempts; // not atomic, because there is one attempt at a time
      attempts = counted - 1; // attempts at learners do not count
    }
  }

  private void retry(AttemptFailure first) {
    RetrySequence turns = new RetrySequence();
    retries = turns;
    if (!context.inFlight().addRetrying(this)) {
      end(null, first);
      return;
    }
    Duration within = Duration.ofNanos(Math.max(1, deadline.timeRemaining(TimeUnit.NANOSECONDS)));
    CompletableFuture<R> rest;
    try {
      rest = FailsafeRetry.retryAfter(first, within, calls.scheduler(), turns);
    } catch (RejectedExecutionException e) {
      end(null, first); // the connection was closed concurrently
      return;
    }
    pendingRetry = rest;
    var unused =
        rest.whenComplete(
            (response, failure) -> {
              context.inFlight().removeRetrying(this);
              end(response, failure);
            });
    if (isDone()) {
      rest.cancel(false);
    }
  }

  private void end(@Nullable R response, @Nullable Throwable failure) {
    try {
      if (failure == null) {
        context.succeeded(rpc, startPosition, rpc.header().apply(response));
        finish(result.apply(response), null);
      } else {
        finish(null, failure instanceof AttemptFailure ended ? failed().of(ended) : failure);
      }
    } catch (EtcdException e) { // the response is a refusal
      finish(null, worstOutcome == WriteOutcome.UNKNOWN ? afterUnknownAttempt(e) : e);
    } catch (Throwable e) {
      finish(null, e);
    } finally {
      context.inFlight().leave();
    }
  }

  /** The request was refused now, but an earlier attempt may have been applied. */
  private EtcdException afterUnknownAttempt(EtcdException refusal) {
    String detail =
        "was refused, but an earlier attempt may have been applied: " + refusal.reason();
    return EtcdException.of(refusal.code(), worstOutcome, rpc.operation(), detail, refusal);
  }

  private void finish(@Nullable T value, @Nullable Throwable failure) {
    calls
        .completion()
        .execute(
            () -> {
              if (failure == null) {
                super.complete(value);
              } else {
                super.completeExceptionally(failure);
              }
            });
  }

  private CallFailure failed() {
    RetrySequence turns = retries;
    return new CallFailure(
        calls,
        rpc.operation(),
        request,
        attempts,
        worstOutcome,
        last,
        turns == null ? List.of() : turns.earlierFailures,
        turns != null && turns.isTimedOut);
  }

  /**
   * Ends a call that waits for its next attempt, because timers do not fire after the close. An
   * attempt in flight is ended by the channel, and determines the outcome.
   */
  void connectionClosed() {
    if (current == null) {
      finish(null, failed().closed());
    }
  }

  private void stop(String reason) {
    Future<?> token = pendingToken;
    if (token != null) {
      token.cancel(false);
    }
    Future<?> rest = pendingRetry;
    if (rest != null) {
      rest.cancel(false);
    }
    ClientCall<Q, R> call = current;
    if (call != null) {
      call.cancel(reason, null);
    }
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    boolean isCancelled = super.cancel(mayInterruptIfRunning);
    if (isCancelled) {
      stop("the caller cancelled the call");
    }
    return isCancelled;
  }

  @Override
  public boolean complete(T value) {
    boolean isCompleted = super.complete(value);
    if (isCompleted) {
      stop("the caller completed the future");
    }
    return isCompleted;
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    boolean isCompleted = super.completeExceptionally(failure);
    if (isCompleted) {
      stop("the caller completed the future");
    }
    return isCompleted;
  }

  @Override
  public EtcdException abandoned(Code code, String detail, Throwable cause) {
    if (code == Code.DEADLINE_EXCEEDED) {
      context.channel().replaceStuck(calls.timeoutNanos());
    }
    return EtcdException.of(
        code,
        rpc.kind() == Rpc.Idempotency.READ ? WriteOutcome.NOT_APPLIED : WriteOutcome.UNKNOWN,
        new EtcdException.Call(rpc.operation(), null, attempts),
        detail,
        cause);
  }

  @Override
  public long nanosLeft() {
    return deadline.timeRemaining(TimeUnit.NANOSECONDS);
  }

  /** Is called with the response or the failure of an attempt. */
  @FunctionalInterface
  private interface AttemptCallback<R> {
    void ended(@Nullable R response, @Nullable AttemptFailure failure);
  }

  /**
   * The retries after the first attempt. They are made in laps: each lap tries every endpoint at
   * most once, and there is a backoff before the next lap.
   */
  private final class RetrySequence implements FailsafeRetry.RetryableOperation<R> {
    // also read by the thread that closes the connection
    private final List<AttemptFailure> earlierFailures = new CopyOnWriteArrayList<>();
    private Set<Endpoint> visited = Set.of();
    private volatile boolean isTimedOut; // the last attempt had less than half of the time
    private int laps;

    @Override
    public boolean mayRetry(AttemptFailure failure) {
      return UnaryCall.this.mayRetry(failure);
    }

    @Override
    public Duration backoff(AttemptFailure failure) {
      if (earlierFailures.size() < MAX_REPORTED_FAILURES) {
        earlierFailures.add(failure);
      }
      Endpoint endpoint = failure.endpoint();
      if (endpoint != null) {
        Set<Endpoint> lap = new HashSet<>(visited);
        boolean isNew = lap.add(endpoint); // if not, there was no other endpoint to pick
        visited = lap;
        context
            .events()
            .accept(new ConnectionEvent.Rotated(rpc.operation(), endpoint, failure.code()));
        if (isNew && context.reachability().isConnectedBeyond(visited)) {
          return Duration.ZERO;
        }
      }
      visited = Set.of();
      laps++;
      return Duration.ofNanos(RetryRules.backoffNanos(laps, ThreadLocalRandom.current()));
    }

    /** The first lap is free; later attempts count against the connection's budget. */
    @Override
    public CompletableFuture<R> nextAttempt() {
      return laps == 0
          ? startAttempt()
          : context
              .budget()
              .acquire(deadline.timeRemaining(TimeUnit.NANOSECONDS))
              .thenCompose(none -> startAttempt());
    }

    private CompletableFuture<R> startAttempt() {
      AttemptFailure before = last;
      isTimedOut = deadline.timeRemaining(TimeUnit.NANOSECONDS) < calls.timeoutNanos() / 2;
      if (isDone()) {
        return CompletableFuture.failedFuture(Objects.requireNonNull(before));
      }
      context
          .events()
          .accept(
              new ConnectionEvent.Retried(
                  rpc.operation(), attempts + 1, before == null ? Code.UNKNOWN : before.code()));
      CompletableFuture<R> answer = new CompletableFuture<>();
      attempt(
          visited,
          (response, failure) -> {
            if (failure == null) {
              answer.complete(response);
            } else {
              answer.completeExceptionally(failure);
            }
          });
      return answer;
    }
  }

  /**
   * A single attempt from the view of the retry rules. It waits for a token, and is repeated with a
   * new one if the server refuses that token. Such a refusal is not a failure of the endpoint, and
   * nothing was applied.
   */
  private final class AuthenticatedAttempt {
    private final TokenSource tokens;
    private final Set<Endpoint> avoided;
    private final AttemptCallback<R> attemptCallback;

    AuthenticatedAttempt(
        TokenSource tokens, Set<Endpoint> avoided, AttemptCallback<R> attemptCallback) {
      this.tokens = tokens;
      this.avoided = avoided;
      this.attemptCallback = attemptCallback;
    }

    void attempt() {
      Token token = tokens.current();
      if (token != null) {
        attemptWith(token);
        return;
      }
      CompletableFuture<Token> next = tokens.next();
      Future<?> timer = next.isDone() ? null : scheduleTimeout(next);
      pendingToken = next;
      var unused =
          next.whenComplete(
              (found, failure) -> {
                pendingToken = null;
                if (timer != null) {
                  timer.cancel(false);
                }
                if (failure == null) {
                  attemptWith(found);
                } else {
                  attemptCallback.ended(
                      null,
                      failure instanceof AttemptFailure late
                          ? late
                          : AttemptFailure.ofLogin(failure, "given up before the login"));
                }
              });
      if (isDone()) {
        next.cancel(false);
      }
    }

    private @Nullable Future<?> scheduleTimeout(CompletableFuture<Token> next) {
      try {
        return calls
            .scheduler()
            .schedule(
                () -> next.completeExceptionally(timedOut()),
                deadline.timeRemaining(TimeUnit.NANOSECONDS),
                TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException e) {
        next.cancel(false); // the connection was closed concurrently
        return null;
      }
    }

    /** Returns the failure of a call that has waited for a token until its deadline. */
    private AttemptFailure timedOut() {
      EtcdException login = tokens.refusal().orElse(null);
      if (login != null) {
        return AttemptFailure.loginFailure(login);
      }
      String late = "not logged in within " + calls.settings().timeout();
      AttemptFailure before = last;
      // the first refusal is only the end of an old token
      return tokenRenewals > 1 && before != null && TokenRefusal.isTokenRefused(before.code())
          ? AttemptFailure.withoutToken(before.code(), late + ": " + before.detail())
          : AttemptFailure.withoutToken(Code.DEADLINE_EXCEEDED, late);
    }

    private void attemptWith(Token token) {
      UnaryCall.this.attempt(
          avoided,
          token,
          (response, failure) -> {
            if (failure != null && needsNewToken(token, failure)) {
              retryWithNewToken(failure);
            } else {
              attemptCallback.ended(response, failure);
            }
          });
    }

    private boolean needsNewToken(Token token, AttemptFailure failure) {
      if (!TokenRefusal.isTokenRefused(failure.code())) {
        return false;
      }
      tokens.refused(token);
      return tokenRenewals < tokens.maxRenewals()
          && !isDone()
          && !deadline.isExpired()
          && !context.inFlight().isClosed();
    }

    private void retryWithNewToken(AttemptFailure refusal) {
      tokenRenewals++;
      last = refusal;
      current = null;
      context
          .events()
          .accept(new ConnectionEvent.Retried(rpc.operation(), attempts + 1, refusal.code()));
      attempt();
    }
  }

  /** Receives the single response of an attempt. */
  private final class ResponseListener extends ClientCall.Listener<R> {
    private final CallAttempt attempt;
    private final AttemptCallback<R> attemptCallback;
    private final @Nullable Runnable endOfStream; // null if the request was the only message
    private @Nullable R response;

    ResponseListener(
        CallAttempt attempt, AttemptCallback<R> attemptCallback, @Nullable Runnable endOfStream) {
      this.attempt = attempt;
      this.attemptCallback = attemptCallback;
      this.endOfStream = endOfStream;
    }

    @Override
    public void onMessage(R message) {
      response = message;
      if (endOfStream != null) {
        endOfStream.run();
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (!status.isOk() && (response == null || endOfStream == null)) {
        attemptCallback.ended(null, AttemptFailure.of(status, attempt, request));
      } else if (response == null) {
        Status empty =
            Status.INTERNAL.withDescription("the server ended the call without an answer");
        attemptCallback.ended(null, AttemptFailure.of(empty, attempt));
      } else {
        attemptCallback.ended(response, null);
      }
    }
  }
}
