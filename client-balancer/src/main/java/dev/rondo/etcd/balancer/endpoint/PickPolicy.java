package dev.rondo.etcd.balancer.endpoint;

/**
 * Determines how calls are distributed over the connected endpoints. A retry goes to a random one
 * that has not failed the call yet.
 */
public enum PickPolicy {
  /** Round robin: all endpoints get the same number of calls. */
  ROUND_ROBIN,

  /**
   * Picks two endpoints at random, and uses the one with fewer calls in flight. Slow members get
   * less load than fast ones.
   */
  LEAST_BUSY,

  /**
   * Sends writes to the leader, and distributes everything else round robin. This saves the hop
   * from another member to the leader, and shortens outages.
   *
   * <p>When the leader is disconnected, writes wait until a member reports a new leader, or until a
   * quorum still follows the old one and only this client cannot reach it; then they go through the
   * other members. Under a policy without the leader, a write that a member forwards to a leader
   * that has just died fails with an unknown outcome about a second after the election, unless it
   * is an exactly-once write.
   *
   * <p>A member is probed for the leader when it is connected, and all members are when a response
   * shows a new term. If the endpoints do not report a leader, such as proxies, writes are
   * distributed round robin.
   */
  LEADER_FOR_WRITES,

  /**
   * As {@link #LEADER_FOR_WRITES}, but linearizable reads go to the leader as well. All load is on
   * one member then, but a read needs no other one.
   */
  LEADER_FIRST,

  /**
   * As {@link #LEADER_FOR_WRITES}, but reads and new watches go round robin to those members only
   * that are about as quick as the quickest. A distant member counts as slow. Probes measure a slow
   * member, and it is back in turn soon after it recovers.
   *
   * <p>A read that is late by the measure of recent reads is also sent to a second member, and the
   * first response wins. A budget limits these copies to one for every 25 reads.
   */
  QUICKEST
}
