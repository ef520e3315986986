package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.TokenRefusal;
import dev.rondo.etcd.balancer.internal.TokenRenewals;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.GrowingTimeout;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEndedException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The attempts to create one watch, at first and whenever it resumes: how long they may take, which
 * failures are worth another one, and what the caller who waits for the first is told. Accessed
 * only by tasks of the {@link WatchManager}.
 */
final class WatchAttempts {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration MAX_RESTART_DELAY = Duration.ofSeconds(2);

  private final Calls calls;
  private final OperationFuture<Watch> caller;
  private final Watch handle; // what the caller gets
  private boolean isHandedOut;
  private volatile boolean wasCreated; // read by any thread
  private @Nullable EtcdException lastFailure;

  // Since a server last created the watch.
  private final TokenRenewals tokenRenewals = new TokenRenewals();
  private final GrowingTimeout timeout = new GrowingTimeout(TIMEOUT, MAX_TIMEOUT);
  private final Backoff restartBackoff;
  private volatile @Nullable EtcdException loadFailure;

  WatchAttempts(Calls calls, OperationFuture<Watch> caller, Watch handle) {
    this.calls = calls;
    this.caller = caller;
    this.handle = handle;
    this.restartBackoff = new Backoff(calls.scheduler(), MAX_RESTART_DELAY);
  }

  /** Lets the caller wait as long as a call may take. */
  void startDeadline(TaskLoop tasks, Consumer<EtcdException> timedOut) {
    Duration limit = calls.settings().timeout();
    caller.startDeadline(tasks, limit, () -> timedOut.accept(notCreatedWithin(limit)));
  }

  private EtcdException notCreatedWithin(Duration limit) {
    String operation = Rpcs.Watch.STREAM.operation();
    String detail = "the watch was not created within " + DurationText.of(limit);
    EtcdException late = calls.timedOut(operation, WriteOutcome.NOT_APPLIED, detail, lastFailure);
    if (lastFailure != null && tokenRenewals.wasNewTokenRefused() && !calls.hasAcceptedPassword()) {
      late =
          EtcdException.of(
              lastFailure.code(), late.outcome(), operation, late.reason(), lastFailure);
    }
    return calls.outage(operation, limit).orElse(late);
  }

  void stopDeadline() {
    caller.stopDeadline();
  }

  /** Returns whether the application has the watch. */
  boolean isHandedOut() {
    return isHandedOut;
  }

  /** Gives the watch to the caller, unless that has it already. */
  void handOut() {
    if (!isHandedOut) {
      isHandedOut = true;
      caller.end(handle, null);
    }
  }

  /** Tells the caller why there is no watch. */
  void giveUp(WatchEnd reason) {
    caller.end(null, asFailure(reason));
  }

  static EtcdException asFailure(WatchEnd reason) {
    return reason instanceof WatchEnd.Refused refused
        ? refused.failure()
        : WatchEndedException.of(reason);
  }

  /** Records why a watch that keeps trying is not loaded, and returns whether the code is new. */
  boolean recordLoadFailure(EtcdException failure) {
    EtcdException before = loadFailure;
    loadFailure = failure;
    return before == null || before.code() != failure.code();
  }

  /** Returns that failure, to any thread. */
  Optional<EtcdException> loadFailure() {
    return Optional.ofNullable(loadFailure);
  }

  void clearLoadFailure() {
    loadFailure = null;
    restartBackoff.reset();
  }

  /** Returns how long to wait before the range is read again from its start. */
  Duration nextRestartDelay() {
    return restartBackoff.next();
  }

  /** Called when a server has created the watch. */
  void succeeded() {
    timeout.requestEnded(/* hasExpired= */ false);
    tokenRenewals.reset();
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
    return timeout.current();
  }

  /** Gives the next member twice the time. */
  void extendTimeout() {
    timeout.requestEnded(/* hasExpired= */ true);
  }

  /** Returns whether this error ends the wait of the caller. */
  boolean preventsCreation(EtcdException failure) {
    return !isHandedOut && calls.isFinal(failure);
  }

  /** Returns whether etcd would refuse the next read as well. A wrong cluster is an outage. */
  boolean isLastingRefusal(Code code) {
    return code.text() != null
        && !code.isTransient()
        && code != Code.CLUSTER_ID_MISMATCH
        && !waitsForCredentials(code);
  }

  /** Returns whether the watch was running, and outlasts an error that a rotation may cause. */
  boolean waitsForCredentials(Code code) {
    boolean isTokenAwaited =
        TokenRefusal.isTokenRefused(code)
            && calls.maxTokenRenewals() == TokenRefusal.UNLIMITED_RENEWALS;
    return isHandedOut && (code == Code.AUTH_FAILED || isTokenAwaited);
  }

  /** A watch that was running also retries a fixed token, which another member may accept. */
  boolean tryAnotherToken(Code code) {
    int least = isHandedOut ? TokenRefusal.MAX_TOKEN_RENEWALS : 0;
    return tokenRenewals.tryAnother(code, Math.max(calls.maxTokenRenewals(), least));
  }

  /** A denial may be the refusal of a token, and counts as one. */
  boolean tryCheckDenial() {
    return tokenRenewals.tryAnother(Code.INVALID_AUTH_TOKEN, TokenRefusal.MAX_TOKEN_RENEWALS);
  }
}
