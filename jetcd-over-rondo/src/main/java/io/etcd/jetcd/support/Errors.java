package io.etcd.jetcd.support;

import io.grpc.Status;
import java.util.List;

/**
 * Static methods with which an application can classify gRPC statuses. The client does not use
 * them, because Rondo has its own retry rules.
 */
@SuppressWarnings("InlineMeSuggester")
public final class Errors {
  /** etcd's error message when a member has no leader. */
  public static final String NO_LEADER_ERROR_MESSAGE = "etcdserver: no leader";

  /** etcd's error message for an authentication token that is unknown or has expired. */
  public static final String INVALID_AUTH_TOKEN_ERROR_MESSAGE = "etcdserver: invalid auth token";

  /**
   * etcd's error message for an authentication token that was issued before the last change to
   * users or roles.
   */
  public static final String ERROR_AUTH_STORE_OLD = "etcdserver: revision of auth store is old";

  private Errors() {}

  private static boolean has(Status status, Status.Code... codes) {
    return List.of(codes).contains(status.getCode());
  }

  private static boolean says(Status status, String text, Status.Code... codes) {
    return has(status, codes) && text.equals(status.getDescription());
  }

  /** Returns whether the status reports that a member has no leader. */
  public static boolean isNoLeaderError(Status status) {
    return says(status, NO_LEADER_ERROR_MESSAGE, Status.Code.UNAVAILABLE);
  }

  /** Returns whether the error reports that the authentication token is unknown or has expired. */
  public static boolean isInvalidTokenError(Status status) {
    return says(
        status, INVALID_AUTH_TOKEN_ERROR_MESSAGE, Status.Code.UNKNOWN, Status.Code.UNAUTHENTICATED);
  }

  /** Returns whether the error reports that the authentication token is unknown or has expired. */
  public static boolean isInvalidTokenError(Throwable failure) {
    return isInvalidTokenError(Status.fromThrowable(failure));
  }

  /**
   * Returns whether the error reports that users or roles have changed since the authentication
   * token was issued.
   */
  public static boolean isAuthStoreExpired(Status status) {
    return says(
        status, ERROR_AUTH_STORE_OLD, Status.Code.INVALID_ARGUMENT, Status.Code.UNAUTHENTICATED);
  }

  /**
   * Returns whether the error reports that users or roles have changed since the authentication
   * token was issued.
   */
  public static boolean isAuthStoreExpired(Throwable failure) {
    return isAuthStoreExpired(Status.fromThrowable(failure));
  }

  /**
   * Returns whether etcd rejected a request only because of its authentication token, so that any
   * request is safe to retry.
   */
  public static boolean isAlwaysSafeToRetry(Status status) {
    return isAuthStoreExpired(status) || isInvalidTokenError(status);
  }

  /** Returns whether a request that must not be applied twice may be retried. */
  public static boolean isRetryableForNoSafeRedoOp(Status status) {
    return isAlwaysSafeToRetry(status);
  }

  /** Returns whether an idempotent request that failed with this status is worth retrying. */
  public static boolean isRetryableForSafeRedoOp(Status status) {
    return isAlwaysSafeToRetry(status) || has(status, Status.Code.UNAVAILABLE);
  }

  /**
   * Returns whether an idempotent request that failed with this status is worth retrying.
   *
   * @deprecated the old name of {@link #isRetryableForSafeRedoOp}
   */
  @Deprecated
  public static boolean isRetryable(Status status) {
    return isRetryableForSafeRedoOp(status);
  }

  /**
   * Returns whether a stream that failed with this status should not be reopened. This is true for
   * all codes except {@code INTERNAL} and {@code UNAVAILABLE}.
   */
  public static boolean isHaltError(Status status) {
    return !has(status, Status.Code.INTERNAL, Status.Code.UNAVAILABLE);
  }
}
