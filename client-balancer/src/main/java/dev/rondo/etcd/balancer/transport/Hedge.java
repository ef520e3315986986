package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.internal.MemberKey;

/**
 * A handle for hedging a read, which means sending a copy of an overdue read to a second member
 * while the original keeps waiting. The first response wins.
 */
public interface Hedge {
  /**
   * Returns whether the read is cheap for a member, because it asks only for single keys or for the
   * member's status.
   */
  boolean isSmall();

  /** Returns whether the read is over, so that nobody is waiting for the original or its copies. */
  boolean isOver();

  /**
   * Sends a copy of the read, if possible to a member other than {@code late}. This runs the
   * application's interceptors on the calling thread.
   */
  void send(MemberKey late);
}
