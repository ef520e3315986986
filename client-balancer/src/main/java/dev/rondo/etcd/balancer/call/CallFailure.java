package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.channel.Reachability;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Advice;
import dev.rondo.etcd.balancer.internal.FailureCodes;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.TokenRefusal;
import dev.rondo.etcd.balancer.transport.Pin;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The details of a failed call, from which the caller's exception is made.
 *
 * @param request null for a stream
 * @param isCutShort whether the deadline or an outage has kept the call from another attempt
 */
record CallFailure(
    GrpcCalls calls,
    String operation,
    @Nullable Object request,
    int attempts,
    FailedAttempts failures,
    Advice.UnknownOutcome ifUnknown,
    boolean isCutShort) {
  /** Returns the failure of a stream, or of a wait for one, which has written nothing. */
  static CallFailure ofStream(GrpcCalls calls, String operation, int attempts) {
    return new CallFailure(
        calls, operation, null, attempts, FailedAttempts.NONE, Advice.UnknownOutcome.NONE, false);
  }

  /** Returns the exception for a call that ended with {@code ended}. */
  EtcdException of(AttemptFailure ended) {
    return withEarlier(describe(ended), ended);
  }

  /** Returns the exception for a call that ended because the connection was closed. */
  EtcdException closed() {
    return withEarlier(clientClosed(), null);
  }

  /** Returns the exception for a call whose response was a refusal. */
  EtcdException refused(EtcdException refusal) {
    if (failures.outcome() != WriteOutcome.UNKNOWN) {
      return refusal;
    }
    return FailureCodes.withUnknownOutcome(refusal, operation, "was rejected, but ");
  }

  /** Attaches the failures of earlier attempts, except the one that {@code exception} describes. */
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
    // An endpoint may be connecting again by now, which ends the outage but changes no reason.
    return ended.member() == null
            && !calls.settings().isWaitForReady()
            && !reachability.isConnected()
        ? unreachable("")
        : exception(ended, ended.code(), ended.detail());
  }

  /** The deadline expired during the last attempt. */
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
        : exception(
            ended, ended.code(), calls.withReason("timed out after " + timeoutText(), null));
  }

  private String timeoutText() {
    return DurationText.of(calls.settings().callersTimeout());
  }

  /** The close may catch a retry before it has an endpoint. Then an earlier one is named. */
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

  /** Earlier attempts failed, which says more than the timeout of the last one. */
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

  /** Endpoints are connected, but too late, or the policy has waited for a leader. */
  private EtcdException notSent() {
    String timeout = timeoutText();
    if (!calls.context().channel().awaitsLeader()) {
      String detail = calls.withReason("the request could not be sent within " + timeout, null);
      return exception(failures.last(), Code.DEADLINE_EXCEEDED, detail, null);
    }
    String detail = "no member reported a leader within " + timeout;
    return exception(failures.last(), Code.NO_LEADER, Advice.addTo(detail, Code.NO_LEADER), null);
  }

  /**
   * Returns the exception for a call while no endpoint is connected.
   *
   * @param within for the message: how long the call waited, such as {@code " within PT5S"}, or
   *     empty
   */
  EtcdException unreachable(String within) {
    Reachability reachability = calls.context().reachability();
    return exception(failures.last(), reachability.code(), reachability.unreachable(within), null);
  }

  /** Returns the exception for a call that did not wait because all endpoints are misconfigured. */
  EtcdException misconfigured(AttemptFailure ended) {
    var found = (MisconfigurationException) Objects.requireNonNull(ended.getCause());
    var call = new EtcdException.Call(operation, null, attempts);
    return new MisconfigurationException(found.code(), call, found.reason(), found.getCause());
  }

  /** Returns the exception for the failure of an attempt, with advice if it is a server's. */
  EtcdException exception(AttemptFailure ended, Code code, String detail) {
    if (isCutShort && TokenRefusal.isTokenRefused(code) && calls.hasAcceptedPassword()) {
      return exception(
          ended,
          Code.UNAVAILABLE,
          "the login was not renewed in time: " + detail,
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
    // a proxy's refusal has the same code, but not etcd's text
    return code == Code.PERMISSION_DENIED && request != null && detail.endsWith("permission denied")
        ? PermissionAdvice.addTo(detail, request, calls.tokens())
        : Advice.addTo(detail, code);
  }
}
