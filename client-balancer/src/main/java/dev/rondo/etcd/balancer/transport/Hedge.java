package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.internal.MemberKey;

/** The means to send a copy of a read to a second member. */
public interface Hedge {
  /** Returns whether the read is for one key or a status, which is little work for a member. */
  boolean isSmall();

  /** Returns whether the read has ended, so that nobody waits for its requests. */
  boolean isOver();

  /** Sends a copy, to another member than {@code late} if it can. Runs the interceptors. */
  void send(MemberKey late);
}
