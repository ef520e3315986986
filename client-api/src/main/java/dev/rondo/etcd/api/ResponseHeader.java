package dev.rondo.etcd.api;

/**
 * The header of a response: which member sent it, and the state of the store at that time.
 *
 * @param clusterId the cluster, an unsigned number
 * @param memberId the member that responded
 * @param revision the revision of the store, or {@link Revision#NONE}
 * @param raftTerm the Raft term; it increases with each election
 */
public record ResponseHeader(long clusterId, MemberId memberId, Revision revision, long raftTerm) {
  /** Stands for a response that no server has sent. All its numbers are zero. */
  public static final ResponseHeader NONE = new ResponseHeader(0, MemberId.of(0), Revision.NONE, 0);

  /** Returns all components, with the ids in hexadecimal, as etcd logs them. */
  @Override
  public String toString() {
    return "ResponseHeader[clusterId=%x, memberId=%s, revision=%s, raftTerm=%s]"
        .formatted(clusterId, memberId, revision, raftTerm);
  }
}
