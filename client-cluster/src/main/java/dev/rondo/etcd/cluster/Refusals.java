package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;

/** Creates the exceptions for steps of a membership change that the client does not take. */
final class Refusals {
  private Refusals() {}

  static EtcdException of(Code code, String operation, String detail) {
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, operation, detail, null);
  }

  /** Returns the refusal for a new member that has not started or does not respond. */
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

  /** Returns how messages refer to a member, which has no name before its first start. */
  static String name(Member member) {
    return member.isStarted() ? member.name() : "the member at " + member.peerUrls().get(0);
  }
}
