package dev.rondo.etcd.companion.consensus;

import java.util.Collections;
import java.util.Set;

/** The ids of the voters and of the learners. No id is 0, and no member is in both sets. */
public record Configuration(Set<Long> voters, Set<Long> learners) {
  public Configuration {
    voters = Set.copyOf(voters);
    learners = Set.copyOf(learners);
    if (!Collections.disjoint(voters, learners)) {
      throw new IllegalArgumentException(
          "a member must not be both voter and learner, but the voters were "
              + voters
              + " and the learners "
              + learners);
    }
    if (voters.contains(KnownLeader.NONE) || learners.contains(KnownLeader.NONE)) {
      throw new IllegalArgumentException("a member's id must not be 0");
    }
  }

  /** Returns whether a member is a voter or a learner. */
  public boolean contains(long member) {
    return voters.contains(member) || learners.contains(member);
  }

  /** Returns a configuration without learners. */
  public static Configuration of(Set<Long> voters) {
    return new Configuration(voters, Set.of());
  }
}
