package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Creates the exceptions for a step of a membership change that would be unsafe or is not possible
 * yet. The outcome is always {@code NOT_APPLIED}.
 */
final class MembershipErrors {
  private MembershipErrors() {}

  static EtcdException of(Code code, String operation, String detail) {
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, operation, detail, null);
  }

  /**
   * Returns a {@code LEARNER_NOT_READY} exception for a new member that has not started or does not
   * respond.
   */
  static EtcdException unavailable(String operation, Member member) {
    return of(
        Code.LEARNER_NOT_READY,
        operation,
        name(member)
            + (member.isStarted()
                ? " does not respond. Check that its server is running, and that this client"
                    + " can reach its client URLs"
                : " has not started. Start its server with --initial-cluster-state=existing"));
  }

  /**
   * Adds the learners among {@code members} to a {@code TOO_MANY_LEARNERS} error, because etcd does
   * not identify them.
   */
  static EtcdException withLearners(EtcdException e, List<Member> members) {
    String learners =
        members.stream()
            .filter(Member::isLearner)
            .map(learner -> name(learner) + " (ID " + learner.id() + ")")
            .collect(Collectors.joining(", "));
    String detail = "the cluster allows no further learner; first promote or remove " + learners;
    return learners.isEmpty()
        ? e
        : EtcdException.of(e.code(), e.outcome(), e.operation(), detail, e);
  }

  /**
   * Returns the text that identifies a member in error messages: its name, or its first peer URL if
   * the member has never started and so has no name.
   */
  static String name(Member member) {
    return member.isStarted() ? member.name() : "the member at " + member.peerUrls().get(0);
  }
}
