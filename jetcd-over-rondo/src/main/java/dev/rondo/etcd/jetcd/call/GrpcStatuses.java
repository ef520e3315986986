package dev.rondo.etcd.jetcd.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.balancer.internal.Advice;
import io.grpc.Status;

/** Converts Rondo's exceptions back to the gRPC statuses that jetcd applications check for. */
final class GrpcStatuses {
  private GrpcStatuses() {}

  /**
   * Returns the status for a failure. If the server has responded with an error, the status has the
   * server's code and exact text.
   */
  static Status of(EtcdException failure) {
    if (failure.code() == Code.REQUEST_TOO_LARGE
        && failure.reason().startsWith("grpc:")) { // gRPC rejected it before etcd saw it
      return Status.RESOURCE_EXHAUSTED.withDescription(failure.reason()).withCause(failure);
    }
    Status status = code(failure.code()).withDescription(description(failure)).withCause(failure);
    // jetcd reports a rejected login as UNAUTHENTICATED, with the server's response as the cause.
    return failure.code() == Code.AUTH_FAILED
        ? Status.UNAUTHENTICATED
            .withDescription(status.getDescription())
            .withCause(status.asRuntimeException())
        : status;
  }

  private static String description(EtcdException failure) {
    String text = failure.code().text();
    // An HTTP 403 from a proxy is also PERMISSION_DENIED, but must not be given etcd's text.
    if (text != null
        && (failure.code() != Code.PERMISSION_DENIED
            || !failure.reason().contains("HTTP status code"))) {
      return text;
    }
    // If mayStillBeApplied() is false, the message already says that the outcome is unknown.
    boolean isUnknown =
        failure instanceof OutcomeUnknownException unknown && unknown.mayStillBeApplied();
    return isUnknown
        ? Advice.UnknownOutcome.removeFrom(failure.reason()) + "; the request may have been applied"
        : failure.reason();
  }

  private static Status code(Code code) {
    return switch (code) {
      case KEY_NOT_FOUND, USER_EMPTY, AUTH_FAILED, AUTH_OLD_REVISION -> Status.INVALID_ARGUMENT;
      case COMPACTED, FUTURE_REVISION, LEASE_TTL_TOO_LARGE, OUT_OF_RANGE -> Status.OUT_OF_RANGE;
      case LEASE_NOT_FOUND, MEMBER_NOT_FOUND, NOT_FOUND -> Status.NOT_FOUND;
      case CLUSTER_ID_MISMATCH, NOT_LEADER, BAD_LEADER_TRANSFEREE -> Status.FAILED_PRECONDITION;
      // etcd defines status codes for these two errors, but actually sends UNKNOWN.
      case TOO_MANY_REQUESTS, MEMBER_NOT_ENOUGH_STARTED -> Status.UNKNOWN;
      case RESPONSE_TOO_LARGE -> Status.RESOURCE_EXHAUSTED;
      case INVALID_AUTH_TOKEN, UNAUTHENTICATED -> Status.UNAUTHENTICATED;
      case SERVER_DEADLINE_EXCEEDED, DEADLINE_EXCEEDED -> Status.DEADLINE_EXCEEDED;
      case INTERNAL, INCOMPATIBLE_LIBRARY, MALFORMED_RESPONSE -> Status.INTERNAL;
      case CORRUPT, DATA_LOSS -> Status.DATA_LOSS;
      case SERVER_CANCELED -> Status.CANCELLED;
      case CLOSED -> Status.UNAVAILABLE;
      case ALREADY_EXISTS -> Status.ALREADY_EXISTS;
      case ABORTED -> Status.ABORTED;
      case UNIMPLEMENTED -> Status.UNIMPLEMENTED;
      default -> code(code.category());
    };
  }

  private static Status code(Code.Category category) {
    return switch (category) {
      case INVALID_REQUEST -> Status.INVALID_ARGUMENT;
      case CONFLICT -> Status.FAILED_PRECONDITION;
      case ACCESS_DENIED -> Status.PERMISSION_DENIED;
      case NEEDS_OPERATOR -> Status.RESOURCE_EXHAUSTED;
      case RETRY_LATER -> Status.UNAVAILABLE;
      case CANCELLED -> Status.CANCELLED;
      case UNKNOWN -> Status.UNKNOWN;
    };
  }
}
