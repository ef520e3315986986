package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.TokenRejection;
import java.time.Duration;

/**
 * The rate limit and retry rules that {@link Login} applies to one kind of credentials.
 *
 * @param interval the minimum time between the starts of two logins
 * @param maxRenewals see {@link TokenSource#maxRenewals}
 * @param isRotating whether the credentials can change between logins
 */
record LoginRules(Duration interval, int maxRenewals, boolean isRotating) {
  static final LoginRules FIXED_PASSWORD =
      new LoginRules(Duration.ofMillis(100), TokenRejection.MAX_TOKEN_RENEWALS, false);
  static final LoginRules ROTATING_PASSWORD =
      new LoginRules(Duration.ofMillis(100), TokenRejection.MAX_TOKEN_RENEWALS, true);

  /**
   * The rules for tokens from a file or a supplier. Only a call can show whether such a token is
   * valid, so calls keep requesting new tokens until their deadline.
   */
  static final LoginRules ROTATING_TOKEN =
      new LoginRules(Duration.ofMillis(500), TokenRejection.UNLIMITED_RENEWALS, true);

  /**
   * Returns whether calls keep waiting for a token, instead of failing, after a login has failed
   * with {@code code}.
   */
  boolean waitsAfter(Code code) {
    return isRotating && (code == Code.AUTH_FAILED || code == Code.UNAUTHENTICATED);
  }
}
