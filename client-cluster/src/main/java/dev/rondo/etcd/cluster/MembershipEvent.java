package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.EtcdException;

/**
 * A step of {@link ClusterClient#replace} or {@link ClusterClient#promoteWhenInSync}.
 *
 * <p>{@link MemberAdded} is the step after which the server of the new member can be started. A
 * resumed replacement repeats that event if the server has not started. Later versions may add
 * other events.
 */
public interface MembershipEvent {
  /**
   * The learner responds, and receives the log of the leader. This event is repeated until the
   * learner is promoted.
   *
   * @param index the last log entry that the learner has applied; 0 while it receives a snapshot
   * @param leaderIndex the last log entry that the cluster has committed
   */
  record CatchingUp(Member learner, long index, long leaderIndex) implements MembershipEvent {}

  /** The learner has become a voting member. */
  record Promoted(Member member) implements MembershipEvent {}

  /** The member was removed. Its server stops. */
  record Removed(Member member) implements MembershipEvent {}

  /**
   * The next step is not possible yet, and is tried again until the timeout.
   *
   * @param reason for example a member that does not respond, without which there would be no
   *     quorum
   */
  record Delayed(EtcdException reason) implements MembershipEvent {}
}
