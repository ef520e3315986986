package dev.rondo.etcd.balancer.login;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.TokenRefusal;
import java.time.Duration;

/**
 * How a {@link Login} treats one kind of credentials.
 *
 * @param interval the least time between the starts of two logins
 * @param maxRenewals see {@link TokenSource#maxRenewals}
 * @param isRotating whether the credentials may be others at the next login
 */
record LoginRules(Duration interval, int maxRenewals, boolean isRotating) {
  static final LoginRules FIXED_PASSWORD =
      new LoginRules(Duration.ofMillis(100), TokenRefusal.MAX_TOKEN_RENEWALS, false);
  static final LoginRules ROTATING_PASSWORD =
      new LoginRules(Duration.ofMillis(100), TokenRefusal.MAX_TOKEN_RENEWALS, true);

  /** Only a call shows whether such a token is valid, so calls try until their deadline. */
  static final LoginRules ROTATING_TOKEN =
      new LoginRules(Duration.ofMillis(500), TokenRefusal.UNLIMITED_RENEWALS, true);

  /** Returns whether calls go on waiting after a login has failed with {@code code}. */
  boolean waitsAfter(Code code) {
    return isRotating && (code == Code.AUTH_FAILED || code == Code.UNAUTHENTICATED);
  }
}
