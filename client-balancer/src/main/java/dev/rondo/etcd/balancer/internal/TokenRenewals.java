package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;

/**
 * Counts the new tokens that a call or the owner of a stream has needed in a row. Not safe for use
 * by many threads.
 */
public final class TokenRenewals {
  private int count;

  /**
   * Returns whether {@code code} asks for a new token and the limit allows one, and counts it then.
   */
  public boolean tryAnother(Code code, int limit) {
    if (!TokenRefusal.isTokenRefused(code) || count >= limit) {
      return false;
    }
    // a long wait does not use up a limit that applies afterwards
    count = limit == TokenRefusal.UNLIMITED_RENEWALS ? Math.min(count + 1, 2) : count + 1;
    return true;
  }

  /** Returns whether a new token was refused. The first refusal is only the end of an old one. */
  public boolean wasNewTokenRefused() {
    return count > 1;
  }

  /** Called when a server has accepted a token. */
  public void reset() {
    count = 0;
  }
}
