package dev.rondo.etcd.cluster;

import java.util.List;

/**
 * Reports that a member has been added to the cluster, so that you can now start its etcd server.
 * {@link ClusterClient#add} and {@link ClusterClient#addLearner} return this record, and {@link
 * ClusterClient#replace} passes it to its listener. Immutable.
 *
 * @param member the new member. It has an ID, but its name is empty until its server has started.
 * @param members all members, including the new one. Build the new server's {@code
 *     --initial-cluster} flag from this list, and start the server with {@code
 *     --initial-cluster-state=existing}.
 */
public record MemberAdded(Member member, List<Member> members) implements MembershipEvent {
  /** Creates the result with an immutable copy of {@code members}. */
  public MemberAdded {
    members = List.copyOf(members);
  }
}
