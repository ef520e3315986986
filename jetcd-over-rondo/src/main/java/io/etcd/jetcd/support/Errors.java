package io.etcd.jetcd.support;

import io.grpc.Status;
import java.util.List;

/** Classifies gRPC statuses for programs. Rondo retries by rules of its own. */
@SuppressWarnings("InlineMeSuggester")
public final class Errors {
  /** What etcd says when a member has no leader. */
  public static final String NO_LEADER_ERROR_MESSAGE = "etcdserver: no leader";

  /** What etcd says about an unknown or expired token. */
  public static final String INVALID_AUTH_TOKEN_ERROR_MESSAGE = "etcdserver: invalid auth token";

  /** What etcd says about a token that is older than the last change of users or roles. */
  public static final String ERROR_AUTH_STORE_OLD = "etcdserver: revision of auth store is old";

  private Errors() {}

  private static boolean has(Status status, Status.Code... codes) {
    return List.of(codes).contains(status.getCode());
  }

  private static boolean says(Status status, String text, Status.Code... codes) {
    return has(status, codes) && text.equals(status.getDescription());
  }

  /** Returns whether a member has no leader. */
  public static boolean isNoLeaderError(Status status) {
    return says(status, NO_LEADER_ERROR_MESSAGE, Status.Code.UNAVAILABLE);
  }

  /** Returns whether a token is unknown or has expired. */
  public static boolean isInvalidTokenError(Status status) {
    return says(
        status, INVALID_AUTH_TOKEN_ERROR_MESSAGE, Status.Code.UNKNOWN, Status.Code.UNAUTHENTICATED);
  }

  /** Returns whether a token is unknown or has expired. */
  public static boolean isInvalidTokenError(Throwable failure) {
    return isInvalidTokenError(Status.fromThrowable(failure));
  }

  /** Returns whether users or roles have changed since a token was issued. */
  public static boolean isAuthStoreExpired(Status status) {
    return says(
        status, ERROR_AUTH_STORE_OLD, Status.Code.INVALID_ARGUMENT, Status.Code.UNAUTHENTICATED);
  }

  /** Returns whether users or roles have changed since a token was issued. */
  public static boolean isAuthStoreExpired(Throwable failure) {
    return isAuthStoreExpired(Status.fromThrowable(failure));
  }

  /** Returns whether a request was refused only for its token. */
  public static boolean isAlwaysSafeToRetry(Status status) {
    return isAuthStoreExpired(status) || isInvalidTokenError(status);
  }

  /** Returns whether a request that must not be applied twice may be retried. */
  public static boolean isRetryableForNoSafeRedoOp(Status status) {
    return isAlwaysSafeToRetry(status);
  }

  /** Returns whether an idempotent request is worth a retry. */
  public static boolean isRetryableForSafeRedoOp(Status status) {
    return isAlwaysSafeToRetry(status) || has(status, Status.Code.UNAVAILABLE);
  }

  /**
   * Returns whether an idempotent request is worth a retry.
   *
   * @deprecated the old name of {@link #isRetryableForSafeRedoOp}
   */
  @Deprecated
  public static boolean isRetryable(Status status) {
    return isRetryableForSafeRedoOp(status);
  }

  /** Returns whether a stream that has ended so is not worth opening again. */
  public static boolean isHaltError(Status status) {
    return !has(status, Status.Code.INTERNAL, Status.Code.UNAVAILABLE);
  }
}
