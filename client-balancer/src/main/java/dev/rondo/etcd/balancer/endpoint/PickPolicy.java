package dev.rondo.etcd.balancer.endpoint;

/**
 * The load balancing policy, which decides which of the connected endpoints gets each call. Set it
 * with the builder's {@code policy} method. The default is {@link #QUICKEST}.
 *
 * <p>A retry goes to a random endpoint at which the call has not failed yet.
 */
public enum PickPolicy {
  /**
   * Sends calls to the endpoints in turn, so that each gets the same number of calls. Writes also
   * go to followers, which makes failover slower; see {@link #LEADER_FOR_WRITES}.
   */
  ROUND_ROBIN,

  /**
   * Picks two endpoints at random for each call, and uses the one with fewer calls in flight. Slow
   * members therefore get less load than fast ones. Writes also go to followers, which makes
   * failover slower; see {@link #LEADER_FOR_WRITES}.
   */
  LEAST_BUSY,

  /**
   * Sends writes to the etcd leader, and distributes all other calls round robin. This saves the
   * hop from a follower to the leader, and shortens outages.
   *
   * <p>When the client loses its connection to the leader, new writes wait until a member reports a
   * new leader. If it turns out that the old leader still has a quorum and only this client cannot
   * reach it, the writes are sent through the followers instead.
   *
   * <p>In contrast, {@link #ROUND_ROBIN} and {@link #LEAST_BUSY} keep sending writes to followers,
   * which may forward them to a leader that has just died. Such a write fails with an unknown
   * outcome about a second after the election, unless it is an exactly-once write.
   *
   * <p>The client asks a member who the leader is when it connects to that member, and asks all
   * members when a response shows a new Raft term. If the endpoints do not report a leader, as with
   * some proxies, writes are distributed round robin.
   */
  LEADER_FOR_WRITES,

  /**
   * Like {@link #LEADER_FOR_WRITES}, but also sends linearizable reads to the leader. This puts the
   * load on one member, but saves the round trip in which a follower consults the leader for each
   * read.
   */
  LEADER_FIRST,

  /**
   * The default policy. Like {@link #LEADER_FOR_WRITES}, but distributes reads and new watches only
   * over the members that are about as fast as the fastest one. A distant member counts as slow.
   * The client keeps measuring a slow member with small test requests, and uses the member again
   * soon after it has recovered.
   *
   * <p>This policy also hedges reads: if a read takes unusually long compared with recent reads,
   * the client sends it to a second member as well, and uses the first response. On average, at
   * most one read in 25 is hedged.
   */
  QUICKEST
}
