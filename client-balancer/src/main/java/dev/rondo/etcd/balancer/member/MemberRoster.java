package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.health.Limits.SearchLimits;
import dev.rondo.etcd.wire.Member;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The cluster's member list, as one member has reported it. Immutable. */
public final class MemberRoster {
  /** The placeholder for a member list that the client could not get. */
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

  /**
   * Returns whether the list comes from {@code etcd grpc-proxy}, which lists itself as a member
   * without an ID.
   */
  boolean isOfProxy() {
    return voters.contains(0L);
  }

  /** Returns whether the list proves that the member with this ID has left the cluster. */
  public boolean lacks(long id) {
    return id != 0
        && !voters.isEmpty()
        && !isOfProxy()
        && members.stream().noneMatch(member -> member.getID() == id);
  }

  /**
   * Returns the number of voters that the client should connect to. This is 0 behind {@code etcd
   * grpc-proxy}, and the usual cluster size if the list is unknown.
   */
  public int voters() {
    return isOfProxy() ? 0 : voters.isEmpty() ? SearchLimits.USUAL_VOTERS : voters.size();
  }

  /**
   * Returns how many of the given members are voters. If the list is unknown, all of them count.
   */
  public int votersAmong(Set<Long> ids) {
    return voters.isEmpty() ? ids.size() : (int) ids.stream().filter(voters::contains).count();
  }

  /** Returns whether this list contains a voter that {@code earlier} does not. */
  public boolean hasNewVoterSince(MemberRoster earlier) {
    return !earlier.voters.containsAll(voters);
  }

  /**
   * Returns whether the given member is the only one that advertises the endpoint as a client URL.
   */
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

  /**
   * Returns whether {@code id} may be a voter, and the cluster has more voters than those in {@code
   * others}.
   */
  public boolean mayBeFurtherVoter(long id, Set<Long> others) {
    return votersAmong(Set.of(id)) > 0 && votersAmong(others) < voters();
  }

  /** Returns the member's name, which may contain any characters. */
  public Optional<String> nameOf(long id) {
    return withId(id).map(Member::getName).filter(name -> !name.isEmpty()).findFirst();
  }

  /** Returns the first of the member's advertised client URLs that contains no user info. */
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
