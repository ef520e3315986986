package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.channel.Reachability;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Advice;
import dev.rondo.etcd.balancer.internal.FailureCodes;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.TokenRejection;
import dev.rondo.etcd.balancer.routing.WriteHold;
import dev.rondo.etcd.balancer.transport.Pin;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds the exception that the caller gets for a failed call. This class chooses the most
 * informative code and message from the failed attempts and the state of the connection.
 *
 * @param request the request, or null for a stream
 * @param ifUnknown the advice to append if the outcome is unknown
 * @param isCutShort whether the deadline or an outage has prevented another attempt
 */
record CallFailure(
    GrpcCalls calls,
    String operation,
    @Nullable Object request,
    int attempts,
    FailedAttempts failures,
    Advice.UnknownOutcome ifUnknown,
    boolean isCutShort) {
  /**
   * Returns an instance for a failed stream, or for a failed wait for a stream. Its exceptions
   * always have the outcome {@code NOT_APPLIED}.
   */
  static CallFailure ofStream(GrpcCalls calls, String operation, int attempts) {
    return new CallFailure(
        calls, operation, null, attempts, FailedAttempts.NONE, Advice.UnknownOutcome.NONE, false);
  }

  /** Returns the exception for a call whose last attempt failed with {@code ended}. */
  EtcdException of(AttemptFailure ended) {
    return withEarlier(describe(ended), ended);
  }

  /** Returns the exception for a call that failed because the connection was closed. */
  EtcdException closed() {
    return withEarlier(clientClosed(), null);
  }

  /**
   * Returns the exception for a call that got a response, but whose result conversion threw {@code
   * refusal}. If an earlier attempt may have been applied, the returned exception has an unknown
   * outcome.
   */
  EtcdException refused(EtcdException refusal) {
    if (failures.outcome() != WriteOutcome.UNKNOWN) {
      return refusal;
    }
    return FailureCodes.withUnknownOutcome(refusal, operation, "was rejected, but ");
  }

  /**
   * Adds the failures of earlier attempts as suppressed exceptions, except for {@code told}, which
   * {@code exception} already describes.
   */
  private EtcdException withEarlier(EtcdException exception, @Nullable AttemptFailure told) {
    failures.retried().stream()
        .filter(failure -> failure != told)
        .forEach(exception::addSuppressed);
    return exception;
  }

  private EtcdException describe(AttemptFailure ended) {
    Reachability reachability = calls.context().reachability();
    if (calls.context().inFlight().isClosed()) {
      return clientClosed();
    }
    if (ended.isMisconfigured()) {
      return misconfigured(ended);
    }
    if (ended.isLoginFailure() && reachability.isConnected()) {
      return exception(ended, ended.code(), ended.detail());
    }
    if (ended.code() == Code.DEADLINE_EXCEEDED) {
      return timedOut(ended);
    }
    // Check isConnected() instead of isOutage(). An endpoint may already be reconnecting, which
    // makes isOutage() false although the call failed because no endpoint was reachable.
    return ended.member() == null
            && !calls.settings().isWaitForReady()
            && !reachability.isConnected()
        ? unreachable("")
        : exception(ended, ended.code(), ended.detail());
  }

  /** Returns the exception for a call whose deadline expired during its last attempt. */
  private EtcdException timedOut(AttemptFailure ended) {
    String within = " within " + timeoutText();
    if (ended.isQueued()) {
      String advice =
          ". Raise etcd's --max-concurrent-streams or the proxy's limit, or use several clients";
      return exception(ended, ended.code(), ended.detail() + within + advice);
    }
    if (ended.member() == null) {
      if (!calls.context().reachability().isConnected()) {
        return hasLostChannel() ? timedOutAfterFailure() : unreachable(within);
      }
      Pin pin = calls.pinned();
      if (pin != null && pin.endpoint() == null) {
        return memberNotReached(MemberId.of(pin.memberId()), within);
      }
      return failures.retried().isEmpty() ? notSent() : timedOutAfterFailure();
    }
    return failures.tookMostTime() && failures.outcome() != WriteOutcome.UNKNOWN
        ? timedOutAfterFailure()
        : exception(ended, ended.code(), timedOutDetail());
  }

  /** Leaves out the advice about timeouts if the advice about an unknown outcome will follow. */
  private String timedOutDetail() {
    String late = "timed out after " + timeoutText();
    return failures.outcome() == WriteOutcome.UNKNOWN && ifUnknown != Advice.UnknownOutcome.NONE
        ? calls.withReason(late, null)
        : calls.withReasonOr(Advice.TIMEOUT, late, null);
  }

  private String timeoutText() {
    return DurationText.of(calls.settings().callersTimeout());
  }

  /**
   * Returns the exception for a closed connection. If the close interrupted a retry that had no
   * endpoint yet, the exception reports the endpoint of an earlier attempt.
   */
  private EtcdException clientClosed() {
    AttemptFailure named = failures.last();
    for (AttemptFailure earlier : failures.retried()) {
      if (named == null || named.member() == null) {
        named = earlier;
      }
    }
    return exception(named, Code.CLOSED, InFlightCalls.CLOSED, null);
  }

  /** Returns whether an earlier attempt failed before gRPC could look for an endpoint. */
  private boolean hasLostChannel() {
    return !failures.retried().isEmpty()
        && lastRetried().member() == null
        && !lastRetried().isLoginFailure();
  }

  private AttemptFailure lastRetried() {
    return failures.retried().get(failures.retried().size() - 1);
  }

  /**
   * Returns a timeout exception with the code and message of an earlier failure, which is more
   * informative than the timeout of the last attempt.
   */
  private EtcdException timedOutAfterFailure() {
    AttemptFailure before = lastRetried();
    String detail = before.detail() + "; gave up retrying after " + timeoutText();
    return exception(before, before.code(), detail);
  }

  private EtcdException memberNotReached(MemberId member, String within) {
    String detail =
        "could not reach member "
            + member
            + within
            + ". Check that the member is running, and that an endpoint leads to it without an L7"
            + " (gRPC) load balancer in between";
    return exception(failures.last(), Code.UNAVAILABLE, detail, null);
  }

  /**
   * Returns the exception for a request that was never sent although endpoints are connected.
   * Either they connected too late, the write was held back from a connection that has stopped
   * answering, or the load balancing policy was waiting for a leader.
   */
  private EtcdException notSent() {
    String timeout = timeoutText();
    Set<WriteHold> holds = calls.context().channel().writeHolds();
    if (ifUnknown != Advice.UnknownOutcome.NONE && holds.contains(WriteHold.UNANSWERED_PROBE)) {
      String detail =
          "the write was not sent within "
              + timeout
              + ", because etcd has stopped responding. Check the network and the etcd members";
      return exception(failures.last(), Code.DEADLINE_EXCEEDED, detail, null);
    }
    if (holds.stream().noneMatch(WriteHold::isAboutLeader)) {
      String detail =
          calls.withReasonOr(
              "The client may still be connecting; use a longer timeout",
              "the request could not be sent within " + timeout,
              null);
      return exception(failures.last(), Code.DEADLINE_EXCEEDED, detail, null);
    }
    String detail = "no member reported a leader within " + timeout;
    return exception(failures.last(), Code.NO_LEADER, Advice.addTo(detail, Code.NO_LEADER), null);
  }

  /**
   * Returns the exception for a call that failed because no endpoint is connected.
   *
   * @param within the message fragment that says how long the call waited, such as {@code " within
   *     5 s"}; may be empty
   */
  EtcdException unreachable(String within) {
    Reachability reachability = calls.context().reachability();
    return exception(failures.last(), reachability.code(), reachability.unreachable(within), null);
  }

  /**
   * Returns the exception for a call that failed without waiting, because all endpoints are
   * misconfigured.
   */
  EtcdException misconfigured(AttemptFailure ended) {
    var found = (MisconfigurationException) Objects.requireNonNull(ended.getCause());
    var call = new EtcdException.Call(operation, null, attempts);
    return new MisconfigurationException(found.code(), call, found.reason(), found.getCause());
  }

  /**
   * Returns the exception for a failed attempt. If the attempt had a member, the message includes
   * the advice for its code.
   */
  EtcdException exception(AttemptFailure ended, Code code, String detail) {
    if (isCutShort && TokenRejection.isTokenRejected(code) && calls.hasAcceptedPassword()) {
      return exception(
          ended,
          Code.UNAVAILABLE,
          "the login was not renewed in time: "
              + detail
              + ". If this recurs, compare the members' --auth-token flags and clocks",
          ended.getCause());
    }
    return exception(
        ended, code, ended.member() == null ? detail : withAdvice(detail, code), ended.getCause());
  }

  private EtcdException exception(
      @Nullable AttemptFailure ended, Code code, String detail, @Nullable Throwable cause) {
    MemberKey reached = ended == null ? null : ended.member();
    Pin pin = calls.pinned();
    Endpoint endpoint = reached != null ? reached.endpoint() : pin == null ? null : pin.endpoint();
    var call =
        new EtcdException.Call(
            operation, endpoint == null ? loginEndpoint(cause) : endpoint.toString(), attempts);
    return exception(code, failures.outcome(), call, detail, cause);
  }

  /** Returns the exception for a caller that has stopped waiting. */
  EtcdException abandoned(Code code, WriteOutcome outcome, String detail, Throwable cause) {
    return exception(
        code, outcome, new EtcdException.Call(operation, null, attempts), detail, cause);
  }

  private EtcdException exception(
      Code code,
      WriteOutcome outcome,
      EtcdException.Call call,
      String detail,
      @Nullable Throwable cause) {
    String reason = outcome == WriteOutcome.UNKNOWN ? ifUnknown.addTo(detail, code) : detail;
    return EtcdException.of(code, outcome, call, reason, cause);
  }

  private static @Nullable String loginEndpoint(@Nullable Throwable cause) {
    return cause instanceof EtcdException login ? login.endpoint().orElse(null) : null;
  }

  private String withAdvice(String detail, Code code) {
    // A rejection by a proxy has the same code but not etcd's text, and gets no permission advice.
    return code == Code.PERMISSION_DENIED && request != null && detail.endsWith("permission denied")
        ? PermissionAdvice.addTo(detail, request, calls.tokens())
        : Advice.addTo(detail, code);
  }
}
