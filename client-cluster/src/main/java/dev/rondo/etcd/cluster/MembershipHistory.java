package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.internal.Calls;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers facts about membership changes that etcd's member list does not show: which
 * replacements this client has begun, which members it has reached, and which members are known to
 * vote. All calls over one connection share an instance, so a resumed call can use what an earlier
 * call has learnt. Thread-safe.
 */
final class MembershipHistory {
  private record Replacement(MemberId old, URI peerUrl) {}

  private final Set<Replacement> begun = ConcurrentHashMap.newKeySet();
  private final Set<MemberId> reached = ConcurrentHashMap.newKeySet();
  private final Set<MemberId> provenVoters = ConcurrentHashMap.newKeySet();

  private MembershipHistory() {}

  /** Returns the instance that belongs to the connection of {@code calls}. */
  static MembershipHistory of(Calls calls) {
    return calls.shared(MembershipHistory.class, MembershipHistory::new);
  }

  /**
   * Records that this client has begun to replace {@code old} at a time when no voter had the URL
   * {@code peerUrl}. A voter that has this URL later must therefore be the new member.
   */
  void addReplacement(MemberId old, URI peerUrl) {
    begun.add(new Replacement(old, peerUrl));
  }

  boolean hasReplacement(MemberId old, URI peerUrl) {
    return begun.contains(new Replacement(old, peerUrl));
  }

  /** Records that the member has responded to this client. */
  void addReached(MemberId member) {
    reached.add(member);
  }

  boolean hasReached(MemberId member) {
    return reached.contains(member);
  }

  /**
   * Records that the member certainly votes, because etcd has accepted its promotion, it has been
   * the leader, or it has otherwise passed the {@link VoteCheck}.
   */
  void addProvenVoter(MemberId member) {
    provenVoters.add(member);
  }

  boolean isProvenVoter(MemberId member) {
    return provenVoters.contains(member);
  }
}
