package dev.rondo.etcd.api;

/**
 * The header of an etcd response. It tells which member sent the response, and what the state of
 * the store was at that time.
 *
 * @param clusterId the cluster ID, an unsigned number
 * @param memberId the member that responded
 * @param revision the revision of the store, or {@link Revision#NONE}
 * @param raftTerm the Raft term, which increases with each etcd election
 */
public record ResponseHeader(long clusterId, MemberId memberId, Revision revision, long raftTerm) {
  /**
   * A placeholder header for a result that did not come from a server. All its numbers are zero.
   */
  public static final ResponseHeader NONE = new ResponseHeader(0, MemberId.of(0), Revision.NONE, 0);

  /** Returns a description of all components. The IDs are in hexadecimal, as in etcd's log. */
  @Override
  public String toString() {
    return "ResponseHeader[clusterId=%x, memberId=%s, revision=%s, raftTerm=%s]"
        .formatted(clusterId, memberId, revision, raftTerm);
  }
}
