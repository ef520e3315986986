package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;

/** Detects that a server refused a token, so that a new one is needed. */
public final class TokenRefusal {
  /**
   * How many times a call or stream may request a new token. Each change of users, roles or
   * permissions invalidates tokens, and a member that lags behind does not know new ones yet.
   * Neither should make a call fail; ten refusals in a row have another cause.
   */
  public static final int MAX_TOKEN_RENEWALS = 10;

  /**
   * The limit while a valid token may come at any time: from a file, a supplier, or a login in the
   * background.
   */
  public static final int UNLIMITED_RENEWALS = Integer.MAX_VALUE;

  private TokenRefusal() {}

  /** Whether {@code code} means that the server needs another token. */
  public static boolean isTokenRefused(Code code) {
    return switch (code) {
      case INVALID_AUTH_TOKEN, AUTH_OLD_REVISION, USER_EMPTY -> true;
      default -> false;
    };
  }
}
