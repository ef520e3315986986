package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.consensus.Configuration;
import dev.rondo.etcd.companion.membership.MemberIds;
import dev.rondo.etcd.wire.Member;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;

/** Determines the members with which a cluster starts, and their numbers. */
final class InitialMembers {
  private InitialMembers() {}

  /** Returns the members of a new cluster, with ids that no other cluster has. */
  static List<Member> founders(int count, IntFunction<CompanionMemberOptions> options) {
    var token = UUID.randomUUID().toString();
    var founders = new ArrayList<Member>();
    for (int i = 0; i < count; i++) {
      var peerUrl = options.apply(i).peerUrl(i);
      founders.add(
          Member.newBuilder()
              .setID(MemberIds.initial(List.of(peerUrl), token))
              .setName(options.apply(i).name(i))
              .addPeerURLs(peerUrl)
              .build());
    }
    if (Set.copyOf(ids(founders)).size() < count) {
      throw new IllegalStateException(
          "two members have the same peer URL; give each member its own name and peer URL");
    }
    return founders;
  }

  static List<Long> ids(Collection<Member> members) {
    return members.stream().map(Member::getID).toList();
  }

  /**
   * Returns the members of a table that have a name, and so have run or are founders, by their
   * numbers. Founders keep theirs even if others were removed. Later members follow by name.
   */
  static SortedMap<Integer, Member> numbered(List<Long> founders, List<Member> table) {
    var numbered = new TreeMap<Integer, Member>();
    int next = founders.size();
    for (var member : table.stream().sorted(Comparator.comparing(Member::getName)).toList()) {
      if (!member.getName().isEmpty()) {
        int number = founders.indexOf(member.getID());
        numbered.put(number < 0 ? next++ : number, member);
      }
    }
    return numbered;
  }

  static Configuration configuration(Collection<Member> members) {
    var voters = new HashSet<Long>();
    var learners = new HashSet<Long>();
    members.forEach(member -> (member.getIsLearner() ? learners : voters).add(member.getID()));
    if (voters.isEmpty()) {
      throw new IllegalStateException(
          "the cluster in the data directory has no voting members left; use a new data directory");
    }
    return new Configuration(voters, learners);
  }
}
