package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.internal.AmbiguousErrors;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.login.Login;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.balancer.transport.GuardedCall;
import dev.rondo.etcd.balancer.transport.UnreachableEndpointException;
import io.grpc.Status;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The failure of one attempt, derived from its gRPC status and from what the attempt recorded. Has
 * no stack trace, because that would only show gRPC's threads.
 */
final class AttemptFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Where an attempt has failed. Only in the last case may a server have processed it. */
  private enum Stage {
    /** There was no token. */
    LOGIN,
    /** It has waited for a stream until its deadline. */
    QUEUE,
    /** It was not sent, or the server has refused its stream. */
    TRANSPORT,
    /** The member does not know its token, which another attempt may use again. */
    UNKNOWN_TOKEN,
    SERVER
  }

  private final Code code;
  private final transient @Nullable MemberKey member;
  private final Stage stage;
  private final String detail;

  private AttemptFailure(
      Code code,
      @Nullable MemberKey member,
      Stage stage,
      String detail,
      @Nullable Throwable cause) {
    super(member == null ? detail : member + ": " + detail, cause, false, false);
    this.code = code;
    this.member = member;
    this.stage = stage;
    this.detail = detail;
  }

  static AttemptFailure of(Status ended, CallAttempt attempt) {
    if (ended.getCause() instanceof UnreachableEndpointException unreachable) {
      EndpointFailure why = unreachable.failure();
      return new AttemptFailure(
          why.code(), null, stage(ended, attempt), why.reason(), unreachable.getCause());
    }
    EndpointConnection source = attempt.streamSource();
    if (source != null
        && attempt.progress() == AttemptStream.Progress.NOT_STARTED
        && ended.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      String detail =
          "the server allows "
              + source.maxStreams()
              + " streams on a connection, and none was free";
      return new AttemptFailure(Code.DEADLINE_EXCEEDED, source.member(), Stage.QUEUE, detail, null);
    }
    // an evicted attempt ends as cancelled, but the reason for the eviction says more
    Status leaving = attempt.evictionReason();
    Status status =
        leaving != null && ended.getCode() == Status.Code.CANCELLED
            ? leaving
            : FailureReason.withoutPanic(ended);
    return new AttemptFailure(
        codeOf(status),
        attempt.member(),
        stage(ended, attempt),
        FailureReason.of(status),
        status.getCause());
  }

  /** Returns the failure of an attempt that had a single request. */
  static AttemptFailure of(Status ended, CallAttempt attempt, Object request) {
    AttemptFailure failure = of(ended, attempt);
    return failure.code == Code.REQUEST_TOO_LARGE
            && AmbiguousErrors.isAboutResponse(failure.detail, request)
        ? new AttemptFailure(
            Code.RESPONSE_TOO_LARGE, failure.member, Stage.SERVER, failure.detail, null)
        : failure;
  }

  /**
   * There was no token, so no attempt was made.
   *
   * @param failure of the future for the token
   * @param cancelled the detail if the login did not fail, but the future was cancelled
   */
  static AttemptFailure ofLogin(Throwable failure, String cancelled) {
    return Login.failure(failure)
        .map(AttemptFailure::loginFailure)
        .orElseGet(() -> withoutToken(Code.CANCELLED, cancelled));
  }

  /** The login failed, so no attempt was made. */
  static AttemptFailure loginFailure(EtcdException login) {
    // only this login has timed out: the next one may succeed before the call's deadline
    Code code = login.code() == Code.DEADLINE_EXCEEDED ? Code.UNAVAILABLE : login.code();
    return new AttemptFailure(code, null, Stage.LOGIN, "not logged in: " + login.reason(), login);
  }

  /** The call ended before there was a token, so no attempt was made. */
  static AttemptFailure withoutToken(Code code, String detail) {
    return new AttemptFailure(code, null, Stage.LOGIN, detail, null);
  }

  /** After a cancellation or a timeout on this side, headers may still be queued for sending. */
  private static Stage stage(Status status, CallAttempt attempt) {
    boolean endedHere =
        status.getCode() == Status.Code.CANCELLED
            || status.getCode() == Status.Code.DEADLINE_EXCEEDED;
    return switch (attempt.progress()) {
      case NOT_STARTED, REFUSED -> Stage.TRANSPORT;
      case STARTED -> endedHere ? Stage.SERVER : Stage.TRANSPORT;
      case SENT, ANSWERED -> Stage.SERVER;
    };
  }

  private static Code codeOf(Status status) {
    if (FailureReason.isIncompatibleLibrary(status)) {
      return Code.INCOMPATIBLE_LIBRARY;
    }
    String description = status.getDescription();
    Code code = FailureReason.code(status);
    if (description == null || code.text() != null) {
      return code;
    }
    return switch (code) {
      case CANCELLED -> cancelledCode(description);
      case RESOURCE_EXHAUSTED -> exhaustedCode(description);
      case UNKNOWN -> unknownCode(status, description);
      case UNAVAILABLE -> code; // also a proxy's 502, 503, 504 or 429
      default -> FailureReason.isForeignAnswer(description) ? Code.NOT_ETCD : code;
    };
  }

  /** An error from the server has no cause. If there is one, the connection broke. */
  private static Code unknownCode(Status status, String description) {
    if (status.getCause() instanceof IOException
        || FailureReason.isDisconnect(description)
        || FailureReason.isHttpOutage(description)) {
      return Code.UNAVAILABLE;
    }
    if (description.startsWith("HTTP status code 413")) {
      return Code.REQUEST_TOO_LARGE; // for a proxy
    }
    return FailureReason.isForeignAnswer(description) ? Code.NOT_ETCD : Code.UNKNOWN;
  }

  /** Servers refuse very large requests before etcd sees them, with the messages of Go's gRPC. */
  private static Code exhaustedCode(String description) {
    if (description.startsWith("grpc: received message larger than max")) {
      return Code.REQUEST_TOO_LARGE;
    }
    if (FailureReason.isResponseTooLarge(description)) {
      return Code.RESPONSE_TOO_LARGE;
    }
    return description.contains("GOAWAY") ? Code.UNAVAILABLE : Code.RESOURCE_EXHAUSTED;
  }

  /** If this client did not cancel the call, the server or a proxy did. */
  private static Code cancelledCode(String description) {
    if (description.equals(GuardedCall.UNREADABLE)) {
      return Code.MALFORMED_RESPONSE;
    }
    return description.startsWith("RST_STREAM") ? Code.UNAVAILABLE : Code.CANCELLED;
  }

  /** Returns this refusal as that of a token which is still worth trying. */
  AttemptFailure asUnknownToken() {
    return new AttemptFailure(code, member, Stage.UNKNOWN_TOKEN, detail, getCause());
  }

  /**
   * Whether etcd has denied a permission. A proxy's refusal has the same code, but another text.
   */
  boolean isDeniedByEtcd() {
    return code == Code.PERMISSION_DENIED && detail.contains("etcdserver: permission denied");
  }

  boolean isUnknownToken() {
    return stage == Stage.UNKNOWN_TOKEN;
  }

  Code code() {
    return code;
  }

  @Nullable MemberKey member() {
    return member;
  }

  /** Whether it is certain that no server has processed the request. */
  boolean isUnprocessed() {
    return stage != Stage.SERVER;
  }

  /** Whether no attempt was made because there was no token. */
  boolean isLoginFailure() {
    return stage == Stage.LOGIN;
  }

  /** Whether the attempt, or the login before it, ended because all endpoints are misconfigured. */
  boolean isMisconfigured() {
    return getCause() instanceof MisconfigurationException;
  }

  /** Whether the attempt has waited for a stream until its deadline. */
  boolean isQueued() {
    return stage == Stage.QUEUE;
  }

  /** Returns whether this attempt may have applied {@code request}. */
  WriteOutcome outcome(Object request) {
    return isUnprocessed() ? WriteOutcome.NOT_APPLIED : AmbiguousErrors.outcome(code, request);
  }

  /** Returns what happened, without the endpoint. */
  String detail() {
    return detail;
  }
}
