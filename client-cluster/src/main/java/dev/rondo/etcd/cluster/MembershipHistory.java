package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.internal.Calls;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The facts about membership changes that one connection has seen and that the member list does not
 * show. Thread-safe.
 */
final class MembershipHistory {
  private record Replacement(MemberId old, URI peerUrl) {}

  private final Set<Replacement> begun = ConcurrentHashMap.newKeySet();
  private final Set<MemberId> reached = ConcurrentHashMap.newKeySet();
  private final Set<MemberId> provenVoters = ConcurrentHashMap.newKeySet();

  private MembershipHistory() {}

  /** Returns the history of the connection behind {@code calls}. */
  static MembershipHistory of(Calls calls) {
    return calls.shared(MembershipHistory.class, MembershipHistory::new);
  }

  /** Records that a replacement has found no voter at {@code peerUrl}. */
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

  /** Records that etcd has accepted the member's promotion, or that the member was the leader. */
  void addProvenVoter(MemberId member) {
    provenVoters.add(member);
  }

  boolean isProvenVoter(MemberId member) {
    return provenVoters.contains(member);
  }
}
