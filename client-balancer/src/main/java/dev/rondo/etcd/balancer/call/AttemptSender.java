package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.health.PendingWrite;
import dev.rondo.etcd.balancer.internal.Advice;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.observed.ObservedCall;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.Hedge;
import dev.rondo.etcd.balancer.transport.PickRequest;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Sends the attempts of one unary call, and records how they fail.
 *
 * <p>Attempts are made one after the other, so only one thread writes at a time. Any thread may
 * read and cancel.
 */
final class AttemptSender<Q, R> {
  private static final Duration LONE_LOGIN_PATIENCE = Duration.ofSeconds(30);

  private final GrpcCalls calls;
  private final Rpc<Q, R> rpc;
  private final Q request;
  private final Future<?> result;
  private final Deadline deadline;
  private final RestoreDetector.StorePosition startPosition;
  private volatile @Nullable ClientCall<Q, R> current; // null between two attempts
  private volatile @Nullable CallAttempt currentAttempt; // likewise
  private volatile @Nullable ObservedAttempt observed; // the latest; null without observers
  private volatile int attempts;
  private volatile int losses; // attempts that were taken for lost
  private volatile int evictions;
  private volatile FailedAttempts failures = FailedAttempts.NONE;
  private volatile @Nullable Predicate<Code> retryLimit; // null until a failure has counted
  private volatile boolean isRetryLimitReached;

  /**
   * Starts the deadline of a call.
   *
   * @param result done once the caller needs no further attempt
   */
  AttemptSender(GrpcCalls calls, Rpc<Q, R> rpc, Q request, Future<?> result) {
    this.calls = calls;
    this.rpc = rpc;
    this.request = request;
    this.result = result;
    this.deadline = calls.scheduler().deadline(calls.timeoutNanos());
    this.startPosition = calls.history().latest();
  }

  /** Makes one attempt, at another endpoint than the avoided ones if there is one. */
  void send(Set<MemberKey> avoided, @Nullable Token token, AttemptCallback<R> callback) {
    ObservedCall parent = calls.parent();
    if (parent.isOpen()) {
      observed =
          new ObservedAttempt(parent, calls.scheduler(), request, /* isRetry= */ observed != null);
      parent.runInContext(() -> sendRequest(avoided, token, callback));
    } else {
      sendRequest(avoided, token, callback);
    }
  }

  private void sendRequest(
      Set<MemberKey> avoided, @Nullable Token token, AttemptCallback<R> callback) {
    int earlier = attempts;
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
              case LOGIN -> CallAttempt.Kind.LOGIN;
              case WRITE -> CallAttempt.Kind.WRITE;
            },
            pendingWrite(),
            patience());
    HedgedRead<R> read = mayHedge() ? new HedgedRead<>(this, token, callback) : null;
    attempt.setUnary(rpc, evictions, read, /* isCopy= */ false);
    attempts = earlier + 1;
    currentAttempt = attempt;
    if (isGivenUp()) { // the caller may have been told that nothing was sent
      attempt.withdraw();
    }
    ClientCall<Q, R> call = newCall(attempt);
    current = call;
    start(call, attempt, token, read == null ? callback : read);
    if (isGivenUp()) {
      // between two attempts, cancel() had nothing to cancel
      call.cancel("the caller gave up", null);
    }
  }

  /** Unless the monitor finds another member for it, a login would only be hashed twice. */
  private @Nullable Duration patience() {
    return rpc.kind() == Rpc.Idempotency.LOGIN
        ? Duration.ofNanos(Limits.doubled(LONE_LOGIN_PATIENCE.toNanos(), evictions))
        : calls.patience();
  }

  private boolean mayHedge() {
    return rpc.kind() == Rpc.Idempotency.READ
        && calls.pinned() == null
        && calls.context().channel().settings().policy() == PickPolicy.QUICKEST
        && calls.context().channel().hasChoice();
  }

  /** Sends a copy of the read in flight to another member. It does not count as an attempt. */
  void sendCopy(Hedge read, MemberKey late, @Nullable Token token, AttemptCallback<R> callback) {
    var anywhereElse = new PickRequest(requiredMember(), attempts, Set.of(late), null, true);
    CallAttempt copy = new CallAttempt(anywhereElse, CallAttempt.Kind.READ, null, null);
    copy.setUnary(rpc, /* earlierEvictions= */ 0, read, /* isCopy= */ true);
    calls.parent().runInContext(() -> start(newCall(copy), copy, token, callback));
  }

  private ClientCall<Q, R> newCall(CallAttempt attempt) {
    CallOptions options = attempt.addTo(calls.options(rpc).withDeadline(deadline));
    return calls.context().channel().newCall(rpc.method(), options);
  }

  private void start(
      ClientCall<Q, R> call,
      CallAttempt attempt,
      @Nullable Token token,
      AttemptCallback<R> callback) {
    // A stream of requests stays open until the response: etcd's grpc-proxy drops the responses of
    // one that has ended.
    boolean isStream = !rpc.method().getType().clientSendsOneMessage();
    ObservedAttempt report = observed;
    AttemptCallback<R> ended = report == null ? callback : report.reporting(attempt, callback);
    attempt.setToken(token);
    attempt.setKnownTerm(startPosition.term());
    call.start(
        new ResponseListener(attempt, ended, isStream ? call::halfClose : null),
        GrpcCalls.headers(rpc, token));
    call.request(2); // one response, and another one to detect a server that sends too many
    call.sendMessage(request);
    if (!isStream) {
      call.halfClose();
    }
  }

  private RequiredMember requiredMember() {
    if (rpc.has(Rpc.Trait.LEADER) && rpc.kind() != Rpc.Idempotency.LOGIN) {
      return rpc.kind() == Rpc.Idempotency.READ ? RequiredMember.QUORUM : RequiredMember.LEADER;
    }
    return rpc.has(Rpc.Trait.LEARNERS) ? RequiredMember.ANY : RequiredMember.VOTERS;
  }

  /** Returns what decides whether the next attempt counts as lost; null if it never does. */
  private @Nullable PendingWrite pendingWrite() {
    if (!rpc.has(Rpc.Trait.LEADER) || calls.pinned() != null) {
      return null;
    }
    return switch (rpc.kind()) {
      case READ, BLOCKING -> null;
      case LOGIN -> PendingWrite.lostWithLeaderOnly(losses);
      case REPEATABLE ->
          rpc.has(Rpc.Trait.OVERLAPPING_ATTEMPTS)
              ? PendingWrite.lostAtAnyTime(losses)
              : PendingWrite.lostWithLeaderOnly(losses);
      case WRITE ->
          rpc.has(Rpc.Trait.WRITES_KEYS) && calls.patience() == null
              ? PendingWrite.lostWithLeaderOnly(losses)
              : null;
    };
  }

  /** Records the response that ends the call. */
  void succeeded(R response) {
    calls.context().succeeded(rpc, startPosition, rpc.header().apply(response));
  }

  /** Records a response that came second. It counts as a heartbeat, which needs its revision. */
  void discarded(R response) {
    calls.history().observe(startPosition, rpc.header().apply(response), /* isOfQuorum= */ false);
  }

  /** Records the failure of the attempt in flight. Recording it again changes nothing. */
  void failed(AttemptFailure failure) {
    if (failure != failures.last() && failure.member() != null) {
      refused(failure.member(), failure.code());
    }
    boolean isRead = rpc.kind() == Rpc.Idempotency.READ;
    ended(failure, isRead ? WriteOutcome.NOT_APPLIED : failure.outcome(examined()));
  }

  /** Returns the request in its class of {@code client-wire}. */
  Object examined() {
    return rpc.inWireClass().apply(request);
  }

  /** Counts a failure towards the call's limit, unless this client has brought it about itself. */
  private AttemptFailure counted(AttemptFailure failure, CallAttempt attempt) {
    DropInSettings dropIn = calls.dropIn();
    boolean isUnsent = failure.isUnprocessed() && failure.member() != null;
    if (dropIn != null && attempt.evictionReason() == null && !isUnsent && !attempt.isCopy()) {
      Predicate<Code> limit =
          Objects.requireNonNullElseGet(
              retryLimit, () -> dropIn.retryLimit().apply(calls.scheduler()));
      retryLimit = limit;
      isRetryLimitReached = !limit.test(failure.code());
    }
    return failure;
  }

  /** Records that the attempt in flight has ended with this outcome. */
  void ended(AttemptFailure failure, WriteOutcome outcome) {
    update(before -> before.with(failure, outcome));
    // last: whoever sees no attempt in flight also sees its outcome
    currentAttempt = null;
    current = null;
  }

  /** Returns whether an attempt may have been applied. To be called once the call is given up. */
  WriteOutcome finalOutcome() {
    return withdraw() ? failures.outcome() : WriteOutcome.UNKNOWN;
  }

  /** Returns whether an attempt may have reached a server. Likewise. */
  boolean wasSent() {
    return !withdraw() || failures.wasSent();
  }

  /** Keeps the attempt in flight from being sent, unless it or an earlier one has been. */
  boolean withdrawIfUnsent() {
    return !failures.wasSent() && withdraw();
  }

  /** Returns false if it is too late to keep the attempt in flight from being sent. */
  private boolean withdraw() {
    CallAttempt attempt = currentAttempt;
    return attempt == null || attempt.withdraw();
  }

  /** Reports a refusal, which may show a change of the member. */
  private void refused(MemberKey member, Code code) {
    calls.context().channel().refused(member, code);
    if (code == Code.NOT_SUPPORTED_FOR_LEARNER
        && calls.context().reachability().isConnectedBeyond(Set.of(member))) {
      int counted = attempts;
      attempts = counted - 1; // attempts at learners do not count
    }
  }

  void update(UnaryOperator<FailedAttempts> change) {
    FailedAttempts before = failures;
    failures = change.apply(before);
  }

  /** Records how much time the failed attempts have left to the next one. */
  void recordTimeLeft() {
    update(before -> before.withTimeLeft(nanosLeft(), calls.timeoutNanos()));
  }

  /** Notifies the connection's listener that another attempt follows {@code failure}. */
  void announceRetry(AttemptFailure failure) {
    calls
        .context()
        .events()
        .accept(new ConnectionEvent.Retried(rpc.operation(), attempts + 1, failure.code()));
  }

  /** Cancels the attempt in flight, if there is one. */
  void cancel(String reason) {
    ClientCall<Q, R> call = current;
    if (call != null) {
      call.cancel(reason, null);
    }
  }

  /** Returns whether the caller, its limits and the connection allow another attempt. */
  boolean mayContinue() {
    return !isGivenUp()
        && !deadline.isExpired()
        && !isRetryLimitReached
        && !calls.context().inFlight().isClosed();
  }

  boolean isGivenUp() {
    return result.isDone();
  }

  boolean isInFlight() {
    return current != null;
  }

  long nanosLeft() {
    return deadline.timeRemaining(TimeUnit.NANOSECONDS);
  }

  FailedAttempts failures() {
    return failures;
  }

  /** Returns what the caller is told if the call fails now. */
  CallFailure report() {
    AttemptFailure last = failures.last();
    boolean isCutShort =
        deadline.isExpired()
            || (last != null && last.code() == Code.DEADLINE_EXCEEDED)
            || calls.context().reachability().isOutage();
    String operation = calls.settings().callersOperation(rpc.operation());
    return new CallFailure(
        calls, operation, examined(), attempts, failures, unknownAdvice(), isCutShort);
  }

  private Advice.UnknownOutcome unknownAdvice() {
    if (rpc.kind() != Rpc.Idempotency.WRITE) {
      return Advice.UnknownOutcome.NONE;
    }
    return rpc.has(Rpc.Trait.WRITES_KEYS)
        ? Advice.UnknownOutcome.PLAIN_WRITE
        : Advice.UnknownOutcome.OTHER_CHANGE;
  }

  /** Receives the single response of an attempt. */
  private final class ResponseListener extends ClientCall.Listener<R> {
    private final CallAttempt attempt;
    private final AttemptCallback<R> callback;
    private final @Nullable Runnable endOfStream; // null if the request was the only message
    private @Nullable R response;

    ResponseListener(
        CallAttempt attempt, AttemptCallback<R> callback, @Nullable Runnable endOfStream) {
      this.attempt = attempt;
      this.callback = callback;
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
      if (!attempt.isCopy() && attempt.evictionReason() != null) {
        evictions = attempt.earlierEvictions() + 1;
      }
      if (attempt.isLost()) {
        int before = losses;
        losses = before + 1;
      }
      if (!status.isOk() && (response == null || endOfStream == null)) {
        callback.ended(null, counted(AttemptFailure.of(status, attempt, request), attempt));
      } else if (response == null) {
        Status empty =
            Status.INTERNAL.withDescription("the server ended the call without a response");
        callback.ended(null, AttemptFailure.of(empty, attempt));
      } else {
        attempt.respondedBy(rpc.header().apply(response));
        MemberKey member = attempt.member();
        Token token = attempt.token();
        if (token != null && member != null) {
          token.acceptedBy(member);
        }
        callback.ended(response, null);
      }
    }
  }
}
