package dev.rondo.etcd.companion.consensus;

/**
 * The settings of one member of the consensus.
 *
 * @param member the member's id, not 0
 * @param initial the configuration at the member's first start, including the member itself. In a
 *     new cluster, all members are voters. A member that joins a cluster is a learner beside the
 *     existing members. At later starts, the configuration in its log applies instead.
 * @param preVote whether a member asks the others before it starts an election, so that a member
 *     that returns from isolation does not disrupt the cluster
 * @param keptEntries how many applied entries stay in the log, so that members that are slightly
 *     behind need no snapshot; fewer if the entries are large, and more if they are small
 */
public record MemberSettings(
    long member,
    Configuration initial,
    ConsensusTimings timings,
    boolean preVote,
    int keptEntries) {
  public MemberSettings {
    if (!initial.contains(member)) {
      throw new IllegalArgumentException(
          "internal error: member "
              + Long.toHexString(member)
              + " is not among the initial members of its cluster, "
              + initial
              + "; this is a bug in the companion");
    }
    if (keptEntries < 0) {
      throw new IllegalArgumentException(
          "keptEntries must not be negative, but was " + keptEntries);
    }
  }
}
