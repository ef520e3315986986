package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;

/**
 * Creates the exceptions with which the client itself rejects a step of a membership change,
 * because the step would be unsafe or is not possible yet. The step has not been sent to etcd, so
 * the outcome is always {@code NOT_APPLIED}.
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
   * Returns the text that identifies a member in error messages: its name, or its first peer URL if
   * the member has never started and so has no name.
   */
  static String name(Member member) {
    return member.isStarted() ? member.name() : "the member at " + member.peerUrls().get(0);
  }
}
