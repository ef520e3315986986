package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.PendingWrite;
import dev.rondo.etcd.balancer.internal.Advice;
import dev.rondo.etcd.balancer.internal.DropInSettings;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.Hedge;
import dev.rondo.etcd.balancer.transport.PickRequest;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusRequest;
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
 * Sends the attempts of one unary call, holds the call's deadline, and records the failed attempts.
 * {@link UnaryCall} and {@link RetrySequence} decide when to make an attempt.
 *
 * <p>Attempts are made one after the other, so only one thread modifies the state at a time. Any
 * thread may read the state or cancel the call.
 */
final class AttemptSender<Q, R> {
  /**
   * How long a member must have been silent before a waiting login is given up, if {@code
   * LoginTimeouts} has found no other voting member to fail over to. The time is long because a new
   * login may reach the same busy member, which would then hash the password twice.
   *
   * <p>Even after this time, the login is given up only if another connection responds, or if its
   * own event loop has stopped. Otherwise the login waits until its own timeout.
   */
  private static final Duration LOGIN_FALLBACK_TIMEOUT = Duration.ofSeconds(30);

  private final GrpcCalls calls;
  private final Rpc<Q, R> rpc;
  private final Q request;
  private final Future<?> result;
  private final Deadline deadline;
  private final RestoreDetector.StorePosition startPosition;
  private volatile @Nullable ClientCall<Q, R> current; // null between two attempts
  private volatile @Nullable CallAttempt currentAttempt; // null between two attempts
  private volatile @Nullable ObservedAttempt observed; // latest attempt; null without observers
  private volatile int attempts;
  private volatile int losses; // attempts that the cluster seemed to have lost; see PendingWrite
  private volatile int evictions;
  private volatile @Nullable Code lastError; // see isDoubted()
  private volatile int lastErrorCount; // how often it has come with no other error in between
  private volatile FailedAttempts failures = FailedAttempts.NONE;
  private volatile @Nullable Predicate<Code> retryLimit; // created by the first counted failure
  private volatile boolean isRetryLimitReached;

  /**
   * Creates the sender for one call. The call's timeout starts here.
   *
   * @param result the caller's future. Once it is done, no further attempts are made.
   */
  AttemptSender(GrpcCalls calls, Rpc<Q, R> rpc, Q request, Future<?> result) {
    this.calls = calls;
    this.rpc = rpc;
    this.request = request;
    this.result = result;
    this.deadline = calls.scheduler().deadline(calls.timeoutNanos());
    this.startPosition = calls.history().latest();
  }

  /**
   * Makes one attempt. It goes to a member outside {@code avoided} if such a member is available.
   */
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
            silenceTimeout());
    HedgedRead<R> read = mayHedge() ? new HedgedRead<>(this, token, callback) : null;
    attempt.setUnary(rpc, evictions, read, /* isHedge= */ false);
    attempts = earlier + 1;
    currentAttempt = attempt;
    if (isGivenUp()) { // the caller may already have been told that nothing was sent
      attempt.withdraw();
    }
    ClientCall<Q, R> call = newCall(attempt);
    current = call;
    start(call, attempt, token, read == null ? callback : read);
    if (isGivenUp()) {
      // If the caller gave up between two attempts, cancel() found no gRPC call to cancel.
      cancel(call, attempt, "the caller gave up");
    }
  }

  /**
   * Returns how long a member may be silent before the next attempt can be given up, or null to use
   * the normal failover rules. This applies only to attempts that keep waiting after the client has
   * disconnected from an unresponsive member, such as writes and logins. For a login, this time
   * doubles each time that the login is evicted from a member.
   */
  private @Nullable Duration silenceTimeout() {
    return rpc.kind() == Rpc.Idempotency.LOGIN
        ? Duration.ofNanos(Limits.doubled(LOGIN_FALLBACK_TIMEOUT.toNanos(), evictions))
        : calls.silenceTimeout();
  }

  private boolean mayHedge() {
    return rpc.kind() == Rpc.Idempotency.READ
        && calls.pinned() == null
        && calls.context().channel().settings().policy() == PickPolicy.QUICKEST
        && calls.context().channel().hasChoice();
  }

  /**
   * Sends a hedged read, which is a copy of the read in flight, to a member other than {@code
   * late}. The copy does not count as an attempt.
   */
  void sendHedge(Hedge read, MemberKey late, @Nullable Token token, AttemptCallback<R> callback) {
    var anywhereElse = new PickRequest(requiredMember(), attempts, Set.of(late), null, true);
    CallAttempt hedged = new CallAttempt(anywhereElse, CallAttempt.Kind.READ, null, null);
    hedged.setUnary(rpc, /* earlierEvictions= */ 0, read, /* isHedge= */ true);
    calls.parent().runInContext(() -> start(newCall(hedged), hedged, token, callback));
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
    // If the RPC is a streaming one, keep the request stream open until the response arrives,
    // because etcd's grpc-proxy drops the responses for a half-closed stream.
    boolean isStream = !rpc.method().getType().clientSendsOneMessage();
    ObservedAttempt report = observed;
    AttemptCallback<R> ended = report == null ? callback : report.reporting(attempt, callback);
    attempt.setToken(token);
    attempt.setKnownTerm(startPosition.term());
    call.start(
        new ResponseListener(call, attempt, ended, isStream ? call::halfClose : null),
        GrpcCalls.headers(rpc, token));
    call.request(2); // ask for a second response to detect a server that sends too many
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

  /**
   * Returns the tracker that detects whether the cluster has lost the next attempt, or null if this
   * kind of attempt is never considered lost.
   */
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
          rpc.has(Rpc.Trait.WRITES_KEYS) && calls.silenceTimeout() == null
              ? PendingWrite.lostWithLeaderOnly(losses)
              : null;
    };
  }

  /** Records the successful response that completes the call. */
  void succeeded(R response) {
    calls.context().succeeded(rpc, startPosition, rpc.header().apply(response));
  }

  /**
   * Records the slower of the two responses to a hedged read. The caller does not get this
   * response, but it can stand in for a watch heartbeat, so its revision must be recorded.
   */
  void discarded(R response) {
    calls
        .history()
        .observe(startPosition, rpc.header().apply(response), /* isQuorumConfirmed= */ false);
  }

  /** Records the failure of the attempt in flight. Recording it again changes nothing. */
  void failed(AttemptFailure failure) {
    if (failure != failures.last() && failure.member() != null) {
      refused(failure.member(), failure.code());
    }
    boolean isRead = rpc.kind() == Rpc.Idempotency.READ;
    ended(failure, isRead ? WriteOutcome.NOT_APPLIED : failure.outcome(wireRequest()));
  }

  /**
   * Returns the request as a message class of {@code client-wire}, so that its fields can be
   * inspected. The jetcd bridge sends requests of other classes.
   */
  private Object wireRequest() {
    return rpc.inWireClass().apply(request);
  }

  /** Returns whether the call is a read that {@linkplain Hedge#isSmall costs a member little}. */
  boolean isSmallRead() {
    Object wire = wireRequest();
    return wire instanceof StatusRequest
        || rpc.has(Rpc.Trait.BATCH_OF_GETS)
        || (wire instanceof RangeRequest range && range.getRangeEnd().isEmpty());
  }

  /**
   * Counts a failure towards the retry limit of a drop-in call (see {@link
   * DropInSettings#retryLimit}), and returns the failure. Failures that an ordinary gRPC client
   * would not have seen do not count: evictions, failed hedged reads, and requests that had a
   * member but were never processed.
   */
  private AttemptFailure counted(AttemptFailure failure, CallAttempt attempt) {
    DropInSettings dropIn = calls.dropIn();
    boolean isUnsent = failure.isUnprocessed() && failure.member() != null;
    if (dropIn != null && attempt.evictionReason() == null && !isUnsent && !attempt.isHedge()) {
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
    // Clear these last, so that a thread that sees no attempt in flight also sees the outcome.
    currentAttempt = null;
    current = null;
  }

  /**
   * Returns whether any attempt may have been applied. Call this method only after the caller has
   * given up, because it also withdraws an attempt that has not been sent yet.
   */
  WriteOutcome finalOutcome() {
    return withdraw() ? failures.outcome() : WriteOutcome.UNKNOWN;
  }

  /**
   * Returns whether any attempt may have reached a server. Call this method only after the caller
   * has given up, because it also withdraws an attempt that has not been sent yet.
   */
  boolean wasSent() {
    return !withdraw() || failures.wasSent();
  }

  /**
   * Prevents the current attempt from being sent, and returns true. Returns false instead if this
   * attempt or an earlier attempt may already have been sent.
   */
  boolean withdrawIfUnsent() {
    return !failures.wasSent() && withdraw();
  }

  /** Prevents the current attempt from being sent. Returns false if it is too late for that. */
  private boolean withdraw() {
    CallAttempt attempt = currentAttempt;
    return attempt == null || attempt.withdraw();
  }

  /**
   * Reports a member's error to the channel, because the error may reveal that the member's state
   * has changed.
   */
  private void refused(MemberKey member, Code code) {
    calls.context().channel().refused(member, code);
    if (code == Code.NOT_SUPPORTED_FOR_LEARNER
        && calls.context().reachability().isConnectedToMemberOtherThan(Set.of(member))) {
      int counted = attempts;
      attempts = counted - 1; // an attempt at a learner does not count
    }
  }

  void update(UnaryOperator<FailedAttempts> change) {
    FailedAttempts before = failures;
    failures = change.apply(before);
  }

  /** Records whether the failed attempts have used up most of the call's timeout. */
  void recordTimeLeft() {
    update(before -> before.withTimeLeft(nanosLeft(), calls.timeoutNanos()));
  }

  /** Notifies the connection's listeners that the call is being retried after {@code failure}. */
  void announceRetry(AttemptFailure failure) {
    calls
        .context()
        .events()
        .accept(new ConnectionEvent.Retried(rpc.operation(), attempts + 1, failure.code()));
  }

  /**
   * Cancels the attempt in flight, if there is one, because the caller has given up. A {@linkplain
   * Rpc.Trait#BATCH_OF_GETS batch of gets} that has been sent runs until its response begins.
   */
  void cancel(String reason) {
    ClientCall<Q, R> call = current;
    CallAttempt attempt = currentAttempt;
    if (call != null && attempt != null) {
      cancel(call, attempt, reason);
    }
  }

  private void cancel(ClientCall<Q, R> call, CallAttempt attempt, String reason) {
    attempt.abandoned();
    if (!attempt.isBatchOfGets()
        || attempt.withdraw()
        || attempt.progress() == AttemptStream.Progress.ANSWERED) {
      call.cancel(reason, null);
    }
  }

  /**
   * Returns whether another attempt is possible: the caller is still waiting, neither the deadline
   * nor the retry limit has been reached, and the connection is open.
   */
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

  int attempts() {
    return attempts;
  }

  FailedAttempts failures() {
    return failures;
  }

  /** Returns the call's current state, from which the caller's exception can be built. */
  CallFailure report() {
    AttemptFailure last = failures.last();
    boolean isCutShort =
        deadline.isExpired()
            || (last != null && last.code() == Code.DEADLINE_EXCEEDED)
            || calls.context().reachability().isOutage();
    String operation = calls.settings().callersOperation(rpc.operation());
    return new CallFailure(
        calls, operation, wireRequest(), attempts, failures, unknownAdvice(), isCutShort);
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
    private final ClientCall<Q, R> call;
    private final CallAttempt attempt;
    private final AttemptCallback<R> callback;
    private final @Nullable Runnable endOfStream; // half-closes a streaming RPC; otherwise null
    private @Nullable R response;

    ResponseListener(
        ClientCall<Q, R> call,
        CallAttempt attempt,
        AttemptCallback<R> callback,
        @Nullable Runnable endOfStream) {
      this.call = call;
      this.attempt = attempt;
      this.callback = callback;
      this.endOfStream = endOfStream;
    }

    @Override
    public void onHeaders(Metadata headers) {
      if (attempt.isBatchOfGets() && result.isCancelled()) {
        call.cancel("the caller gave up", null);
      }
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
      if (!attempt.isHedge() && attempt.evictionReason() != null) {
        evictions = attempt.earlierEvictions() + 1;
      }
      if (attempt.isLost()) {
        int before = losses;
        losses = before + 1;
      }
      if (!status.isOk() && (response == null || endOfStream == null)) {
        errorReceived(AttemptFailure.of(status, attempt, request));
      } else if (response == null) {
        Status empty =
            Status.INTERNAL.withDescription("the server ended the call without a response");
        callback.ended(null, AttemptFailure.of(empty, attempt));
      } else {
        received(response);
      }
    }

    private void errorReceived(AttemptFailure failure) {
      if (isDoubted(failure)) {
        reject(
            Code.CLUSTER_ID_MISMATCH,
            "the endpoint also leads to another cluster, which may have sent the error \""
                + failure.detail()
                + "\". Check the backends of the proxy or load balancer");
      } else {
        callback.ended(null, counted(failure, attempt));
      }
    }

    /**
     * Returns whether the error may be from another cluster. If many attempts have failed with this
     * error and no other, the client's own cluster must have sent it too.
     */
    private boolean isDoubted(AttemptFailure failure) {
      int before = failure.code() == lastError ? lastErrorCount : 0;
      lastError = failure.code();
      lastErrorCount = before + 1;
      return before < OtherMembers.REQUESTS_BEHIND_L7 && calls.context().mayBeForeign(failure);
    }

    private void received(R message) {
      ResponseHeader header = rpc.header().apply(message);
      if (!calls.context().isOwnCluster(attempt, header)) {
        reject(
            Code.CLUSTER_ID_MISMATCH,
            "a member of another cluster ("
                + Long.toHexString(header.getClusterId())
                + ") has answered. Check the backends of the proxy or load balancer");
        return;
      }
      MemberKey member = attempt.member();
      Token token = attempt.token();
      if (token != null && member != null) {
        token.acceptedBy(member);
      }
      if (ResponseCheck.isNeeded(calls, rpc, startPosition, header)) {
        new ResponseCheck<>(calls, rpc, request, startPosition, deadline)
            .start(message, checked -> callback.ended(checked, null), this::reject);
      } else {
        callback.ended(message, null);
      }
    }

    private void reject(Code code, String detail) {
      callback.ended(null, AttemptFailure.ofResponse(code, detail, attempt));
    }
  }
}
