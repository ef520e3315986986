package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.TokenRejection;
import dev.rondo.etcd.balancer.internal.TokenRenewals;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.GrowingTimeout;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEndedException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the attempts to create one watch on a server, both initially and whenever the watch
 * resumes. It decides how long an attempt may take and which failures are retried, and it completes
 * the future of the caller that started the watch. Accessed only by tasks of the {@link
 * WatchManager}.
 */
final class WatchAttempts {
  /**
   * How long the first member gets to create the watch. Each further member gets twice as long, up
   * to {@link #MAX_TIMEOUT}, because the whole cluster may be slow.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration MAX_RESTART_DELAY = Duration.ofSeconds(2);

  /** The limits and backoffs for the attempts since a server last created the watch. */
  private record Retries(TokenRenewals tokenRenewals, GrowingTimeout timeout, Backoff restarts) {}

  private final Calls calls;
  private final Watch handle; // the result of the caller's future
  private volatile @Nullable OperationFuture<Watch> caller; // null once it has got the watch
  private volatile boolean wasCreated; // read by any thread

  // The following fields are reset whenever a server creates the watch.
  private @Nullable EtcdException lastFailure;
  private @Nullable Retries retries; // null until it is needed
  private volatile @Nullable EtcdException loadFailure;

  WatchAttempts(Calls calls, Watch handle) {
    this.calls = calls;
    this.handle = handle;
    this.caller =
        new OperationFuture<>(
            Rpcs.Watch.STREAM.operation(),
            WriteOutcome.NOT_APPLIED,
            calls.scheduler(),
            calls.completion());
  }

  private Retries retries() {
    if (retries == null) {
      retries =
          new Retries(
              new TokenRenewals(),
              new GrowingTimeout(TIMEOUT, MAX_TIMEOUT),
              new Backoff(calls.scheduler(), MAX_RESTART_DELAY));
    }
    return retries;
  }

  /**
   * Returns the future for the caller that starts the watch. Must be called before the watch is
   * started.
   */
  OperationFuture<Watch> callersFuture() {
    return Objects.requireNonNull(caller);
  }

  private void withCaller(Consumer<OperationFuture<Watch>> action) {
    OperationFuture<Watch> waiting = caller;
    if (waiting != null) {
      action.accept(waiting);
    }
  }

  /** Cancels the caller's future, unless it has completed. May be called by any thread. */
  void cancelCaller() {
    withCaller(waiting -> waiting.cancel(false));
  }

  /**
   * Starts the caller's deadline, which is the call timeout. Calls {@code timedOut} if the deadline
   * expires.
   */
  void startDeadline(TaskLoop tasks, Consumer<EtcdException> timedOut) {
    Duration limit = calls.settings().timeout();
    withCaller(
        waiting ->
            waiting.startDeadline(tasks, limit, () -> timedOut.accept(notCreatedWithin(limit))));
  }

  private EtcdException notCreatedWithin(Duration limit) {
    String operation = Rpcs.Watch.STREAM.operation();
    String detail = "the watch was not created within " + DurationText.of(limit);
    EtcdException late = calls.timedOut(operation, WriteOutcome.NOT_APPLIED, detail, lastFailure);
    if (lastFailure != null
        && retries().tokenRenewals().wasNewTokenRejected()
        && !calls.hasAcceptedPassword()) {
      late =
          EtcdException.of(
              lastFailure.code(), late.outcome(), operation, late.reason(), lastFailure);
    }
    return calls.outage(operation, limit).orElse(late);
  }

  void stopDeadline() {
    withCaller(OperationFuture::stopDeadline);
  }

  /** Returns whether the watch has been returned to the application. */
  boolean isHandedOut() {
    return caller == null;
  }

  /** Completes the caller's future with the watch, unless that has already been done. */
  void handOut() {
    OperationFuture<Watch> waiting = caller;
    caller = null;
    if (waiting != null) {
      waiting.end(handle, null);
    }
  }

  /** Fails the caller's future with the reason why the watch could not be created. */
  void giveUp(WatchEnd reason) {
    withCaller(waiting -> waiting.end(null, asFailure(reason)));
  }

  static EtcdException asFailure(WatchEnd reason) {
    return reason instanceof WatchEnd.Refused refused
        ? refused.failure()
        : WatchEndedException.of(reason);
  }

  /**
   * Records why a watch that keeps trying could not read or watch its range. Returns whether the
   * error code differs from the code of the previous failure.
   */
  boolean recordLoadFailure(EtcdException failure) {
    EtcdException before = loadFailure;
    loadFailure = failure;
    return before == null || before.code() != failure.code();
  }

  /**
   * Returns the failure that {@link #recordLoadFailure} has last recorded; empty if a server has
   * created the watch since. May be called by any thread.
   */
  Optional<EtcdException> loadFailure() {
    return Optional.ofNullable(loadFailure);
  }

  void clearLoadFailure() {
    loadFailure = null;
  }

  /** Returns the next backoff before the whole range is read again. */
  Duration nextRestartDelay() {
    return retries().restarts().next();
  }

  /** Called when a server has created the watch. */
  void succeeded() {
    retries = null;
    lastFailure = null;
    wasCreated = true;
    handOut();
  }

  boolean wasCreated() {
    return wasCreated;
  }

  void failed(@Nullable EtcdException failure) {
    lastFailure = failure;
  }

  /** Returns how long a stream waits for a member to create the watch. */
  Duration timeout() {
    return retries == null ? TIMEOUT : retries.timeout().current();
  }

  /** Doubles the timeout for the next attempt, up to {@link #MAX_TIMEOUT}. */
  void extendTimeout() {
    retries().timeout().requestEnded(/* hasExpired= */ true);
  }

  /**
   * Returns whether the caller is still waiting for the watch and should get this failure, because
   * retrying would not help.
   */
  boolean preventsCreation(EtcdException failure) {
    return !isHandedOut() && calls.isFinal(failure);
  }

  /**
   * Returns whether this error is permanent, so that etcd would reject the next read as well. A
   * cluster ID mismatch is not permanent: it is treated as an outage. So is a {@code CORRUPT} error
   * once the application has the watch, because the watch continues after the repair.
   */
  boolean isPermanentRejection(Code code) {
    return code.text() != null
        && !code.isTransient()
        && code != Code.CLUSTER_ID_MISMATCH
        && !(code == Code.CORRUPT && isHandedOut())
        && !waitsForCredentials(code);
  }

  /**
   * Returns whether the watch should wait for valid credentials instead of ending. That applies if
   * the application already has the watch, and a rotation of credentials may have caused the error.
   */
  boolean waitsForCredentials(Code code) {
    boolean isTokenAwaited =
        TokenRejection.isTokenRejected(code)
            && calls.maxTokenRenewals() == TokenRejection.UNLIMITED_RENEWALS;
    return isHandedOut() && (code == Code.AUTH_FAILED || isTokenAwaited);
  }

  /**
   * Returns whether to retry because etcd has rejected the token, and counts that retry. A watch
   * that the application already has is retried even if its token is fixed and cannot be renewed,
   * because another member may accept the token.
   */
  boolean tryAnotherToken(Code code) {
    int least = isHandedOut() ? TokenRejection.MAX_TOKEN_RENEWALS : 0;
    return retries().tokenRenewals().tryAnother(code, Math.max(calls.maxTokenRenewals(), least));
  }

  /**
   * Returns whether a "permission denied" error may be checked with a read. The error may really
   * mean that the token has expired, so each check counts towards the limit on token renewals.
   */
  boolean tryCheckDenial() {
    return retries()
        .tokenRenewals()
        .tryAnother(Code.INVALID_AUTH_TOKEN, TokenRejection.MAX_TOKEN_RENEWALS);
  }
}
