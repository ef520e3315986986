package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;

/**
 * Recognizes the errors with which etcd rejects an authentication token, and defines how often the
 * client then tries a new token.
 */
public final class TokenRejection {
  /**
   * Limits how many times in a row a call or stream may request a new token. A few rejections are
   * normal and should not fail a call: each change of users, roles or permissions invalidates
   * tokens, and a lagging member does not know new tokens yet. Ten rejections in a row must have
   * another cause.
   */
  public static final int MAX_TOKEN_RENEWALS = 10;

  /**
   * Replaces {@link #MAX_TOKEN_RENEWALS} while a valid token may arrive at any moment, from a file,
   * a supplier or a background login.
   */
  public static final int UNLIMITED_RENEWALS = Integer.MAX_VALUE;

  private TokenRejection() {}

  /**
   * Returns whether {@code code} means that the request's token was invalid, outdated or missing.
   */
  public static boolean isTokenRejected(Code code) {
    return switch (code) {
      case INVALID_AUTH_TOKEN, AUTH_OLD_REVISION, USER_EMPTY -> true;
      default -> false;
    };
  }
}
