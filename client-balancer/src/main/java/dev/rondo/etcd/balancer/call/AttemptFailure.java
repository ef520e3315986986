package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.credentials.Login;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.internal.AmbiguousErrors;
import dev.rondo.etcd.balancer.internal.MemberKey;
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
 * Describes why one attempt has failed, based on its gRPC status and on how far its request got.
 * {@link RetryRules} uses it to decide on a retry, and {@link CallFailure} to build the caller's
 * exception. It has no stack trace, because a stack trace would only show gRPC's threads.
 */
final class AttemptFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * The stage at which an attempt has failed. A server can have processed the request only if the
   * stage is {@link #SERVER}.
   */
  private enum Stage {
    /** The request was not sent, because no authentication token was available. */
    LOGIN,
    /** The request waited for a free HTTP/2 stream until its deadline. */
    QUEUE,
    /** The request was not sent, or the server refused its HTTP/2 stream. */
    TRANSPORT,
    /** The member did not know the token, but the client keeps the token for another attempt. */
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
    // If the client evicted the attempt from a faulty member, gRPC reports CANCELLED. Report the
    // more informative reason for the eviction instead.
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

  /**
   * Returns the failure of a unary attempt. The request is needed to tell whether a "message too
   * large" error refers to the request or to the response.
   */
  static AttemptFailure of(Status ended, CallAttempt attempt, Object request) {
    AttemptFailure failure = of(ended, attempt);
    return failure.code == Code.REQUEST_TOO_LARGE
            && AmbiguousErrors.isAboutResponse(failure.detail, request)
        ? new AttemptFailure(
            Code.RESPONSE_TOO_LARGE, failure.member, Stage.SERVER, failure.detail, null)
        : failure;
  }

  /** Returns the failure of an attempt whose response the client does not accept. */
  static AttemptFailure ofResponse(Code code, String detail, CallAttempt attempt) {
    return new AttemptFailure(code, attempt.member(), Stage.SERVER, detail, null);
  }

  /**
   * Returns the failure for an attempt that was not made because the wait for a token failed.
   *
   * @param failure the exception of the token's future
   * @param cancelled the message to use if the future was cancelled, rather than failed by the
   *     login
   */
  static AttemptFailure ofLogin(Throwable failure, String cancelled) {
    return Login.failure(failure)
        .map(AttemptFailure::loginFailure)
        .orElseGet(() -> withoutToken(Code.CANCELLED, cancelled));
  }

  /** Returns the failure for an attempt that was not made because the login failed. */
  static AttemptFailure loginFailure(EtcdException login) {
    // A login timeout is not the call's timeout: the next login may succeed before the call's
    // deadline.
    Code code = login.code() == Code.DEADLINE_EXCEEDED ? Code.UNAVAILABLE : login.code();
    return new AttemptFailure(code, null, Stage.LOGIN, "not logged in: " + login.reason(), login);
  }

  /** Returns the failure for a call that timed out or was cancelled while it waited for a token. */
  static AttemptFailure withoutToken(Code code, String detail) {
    return new AttemptFailure(code, null, Stage.LOGIN, detail, null);
  }

  /**
   * Determines how far the request got. If the client cancelled a started attempt or timed it out,
   * its headers may still be queued for sending, so the request may yet reach the server.
   */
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
      case UNAVAILABLE -> code; // includes HTTP 502, 503, 504 and 429 from a proxy
      default -> FailureReason.isForeignAnswer(description) ? Code.NOT_ETCD : code;
    };
  }

  /**
   * Classifies gRPC's status {@code UNKNOWN}. An error that a server has sent never has a cause, so
   * an {@code IOException} as the cause means that the TCP connection broke.
   */
  private static Code unknownCode(Status status, String description) {
    if (status.getCause() instanceof IOException
        || FailureReason.isDisconnect(description)
        || FailureReason.isHttpOutage(description)) {
      return Code.UNAVAILABLE;
    }
    if (description.startsWith("HTTP status code 413")) {
      return Code.REQUEST_TOO_LARGE; // a proxy's size limit was exceeded
    }
    return FailureReason.isForeignAnswer(description) ? Code.NOT_ETCD : Code.UNKNOWN;
  }

  /**
   * Classifies gRPC's status {@code RESOURCE_EXHAUSTED}. The server's gRPC library rejects a very
   * large request before etcd sees it, so that error has grpc-go's text instead of etcd's.
   */
  private static Code exhaustedCode(String description) {
    if (description.startsWith("grpc: received message larger than max")) {
      return Code.REQUEST_TOO_LARGE;
    }
    if (FailureReason.isResponseTooLarge(description)) {
      return Code.RESPONSE_TOO_LARGE;
    }
    return description.contains("GOAWAY") ? Code.UNAVAILABLE : Code.RESOURCE_EXHAUSTED;
  }

  /**
   * Classifies gRPC's status {@code CANCELLED}. {@code RST_STREAM} means that the server or a proxy
   * cancelled the call, not this client.
   */
  private static Code cancelledCode(String description) {
    if (description.equals(GuardedCall.UNREADABLE)) {
      return Code.MALFORMED_RESPONSE;
    }
    return description.startsWith("RST_STREAM") ? Code.UNAVAILABLE : Code.CANCELLED;
  }

  /** Returns a copy of this token rejection that allows a retry with the same token. */
  AttemptFailure asUnknownToken() {
    return new AttemptFailure(code, member, Stage.UNKNOWN_TOKEN, detail, getCause());
  }

  /**
   * Returns whether etcd itself has denied a permission. A rejection by a proxy has the same code,
   * but a different text.
   */
  boolean isDeniedByEtcd() {
    return code == Code.PERMISSION_DENIED && detail.contains("etcdserver: permission denied");
  }

  /** Returns whether the request was sent, and has failed with an error that is not etcd's own. */
  boolean mayBeFromProxy() {
    return stage == Stage.SERVER && code.text() == null;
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

  /**
   * Returns whether the attempt, or the login before it, failed because all endpoints are
   * misconfigured.
   */
  boolean isMisconfigured() {
    return getCause() instanceof MisconfigurationException;
  }

  /** Returns whether the attempt timed out while it waited for a free HTTP/2 stream. */
  boolean isQueued() {
    return stage == Stage.QUEUE;
  }

  /** Returns whether this attempt may have applied {@code request}. */
  WriteOutcome outcome(Object request) {
    return isUnprocessed() ? WriteOutcome.NOT_APPLIED : AmbiguousErrors.outcome(code, request);
  }

  /** Returns the error message without the endpoint. */
  String detail() {
    return detail;
  }
}
