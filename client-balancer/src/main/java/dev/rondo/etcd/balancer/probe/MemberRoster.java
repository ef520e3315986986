package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.limits.Limits.SearchLimits;
import dev.rondo.etcd.wire.Member;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a member has said about the members of its cluster. */
public final class MemberRoster {
  /** Stands for a list that was refused. */
  public static final MemberRoster UNKNOWN = new MemberRoster(List.of());

  private final List<Member> members;
  private final Set<Long> voters;

  MemberRoster(List<Member> members) {
    this.members = members;
    this.voters =
        members.stream()
            .filter(member -> !member.getIsLearner())
            .map(Member::getID)
            .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns whether the list is that of etcd's gRPC proxy, which names itself, without an ID. */
  public boolean isOfProxy() {
    return voters.contains(0L);
  }

  /** Returns whether the list shows that the member with this ID has left the cluster. */
  public boolean lacks(long id) {
    return id != 0
        && !voters.isEmpty()
        && !isOfProxy()
        && members.stream().noneMatch(member -> member.getID() == id);
  }

  /** Returns how many voters there are to reach. */
  public int voters() {
    return isOfProxy() ? 0 : voters.isEmpty() ? SearchLimits.USUAL_VOTERS : voters.size();
  }

  /** Returns how many of these members are voters. */
  public int votersAmong(Set<Long> ids) {
    return voters.isEmpty() ? ids.size() : (int) ids.stream().filter(voters::contains).count();
  }

  /** Returns whether this list has a voter that an earlier one lacks. */
  public boolean hasMoreThan(MemberRoster earlier) {
    return !earlier.voters.containsAll(voters);
  }

  /** Returns whether this member advertises the endpoint, and no other member does. */
  public boolean isOwnAddress(long memberId, Endpoint endpoint) {
    List<Long> advertising =
        members.stream()
            .filter(member -> member.getClientURLsList().contains(endpoint.toString()))
            .map(Member::getID)
            .toList();
    return advertising.equals(List.of(memberId));
  }

  /** Returns the IDs of the voters, in the order of the list. */
  public List<Long> voterIds() {
    return members.stream().map(Member::getID).filter(voters::contains).toList();
  }

  /** Returns whether the cluster may have this voter besides those members. */
  public boolean mayBeFurtherVoter(long id, Set<Long> others) {
    return votersAmong(Set.of(id)) > 0 && votersAmong(others) < voters();
  }

  /** Returns the name of a member, which may be any text. */
  public Optional<String> nameOf(long id) {
    return withId(id).map(Member::getName).filter(name -> !name.isEmpty()).findFirst();
  }

  /** Returns the first URL that a member advertises to clients, unless that has user info. */
  public Optional<String> urlOf(long id) {
    return withId(id)
        .flatMap(member -> member.getClientURLsList().stream())
        .filter(url -> !url.contains("@"))
        .findFirst();
  }

  private Stream<Member> withId(long id) {
    return members.stream().filter(member -> id != 0 && member.getID() == id);
  }
}
