package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;

/**
 * Counts how many times in a row a call or a stream's owner has needed a new authentication token.
 * Not thread-safe.
 */
public final class TokenRenewals {
  private int count;

  /**
   * Returns whether to retry with a new token, which is the case if {@code code} is a token
   * rejection and fewer than {@code limit} renewals have been counted. If so, this method counts
   * the renewal.
   */
  public boolean tryAnother(Code code, int limit) {
    if (!TokenRejection.isTokenRejected(code) || count >= limit) {
      return false;
    }
    // While renewals are unlimited, the count stops at 2. Otherwise a long wait for a valid token
    // would use up a finite limit that applies later.
    count = limit == TokenRejection.UNLIMITED_RENEWALS ? Math.min(count + 1, 2) : count + 1;
    return true;
  }

  /**
   * Returns whether etcd has rejected a freshly obtained token. The first rejection does not count,
   * because it only shows that the old token has become invalid.
   */
  public boolean wasNewTokenRejected() {
    return count > 1;
  }

  /** Resets the count. Call this method when a server has accepted a token. */
  public void reset() {
    count = 0;
  }
}
