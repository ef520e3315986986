package dev.rondo.etcd.cluster;

import dev.rondo.etcd.api.EtcdException;

/**
 * A progress event that {@link ClusterClient#replace} or {@link ClusterClient#promoteWhenInSync}
 * passes to its listener.
 *
 * <p>A successful replacement normally reports {@link MemberAdded}, {@link CatchingUp}, {@link
 * Promoted} and {@link Removed}, in that order, and {@link Delayed} whenever it has to wait. Only
 * {@link MemberAdded} requires action: start the new member's etcd server when you receive it. A
 * resumed replacement sends that event again if the server has not started.
 *
 * <p>Later versions of Rondo may add event types, so ignore events that you do not recognize.
 */
public interface MembershipEvent {
  /**
   * Reports that the learner is running and is replicating the leader's Raft log. The listener
   * receives this event before each attempt to promote the learner. Compare {@code index} with
   * {@code leaderIndex} to see how far the learner is lagging.
   *
   * @param learner the member that is catching up
   * @param index the index of the last Raft log entry that the learner has applied; 0 while the
   *     learner is receiving a snapshot from the leader
   * @param leaderIndex the index of the last Raft log entry that the cluster has committed
   */
  record CatchingUp(Member learner, long index, long leaderIndex) implements MembershipEvent {}

  /**
   * Reports that the learner has been promoted to a voting member.
   *
   * @param member the member as it is listed after the promotion
   */
  record Promoted(Member member) implements MembershipEvent {}

  /**
   * Reports that the old member has been removed from the cluster. Its etcd server shuts down by
   * itself when it learns of the removal.
   *
   * @param member the member that was removed
   */
  record Removed(Member member) implements MembershipEvent {}

  /**
   * Reports that the next step is not possible yet. The client retries the step until the call's
   * timeout expires, and does not repeat this event while the reason stays the same.
   *
   * @param reason why the step is not possible, for example because a member that is needed for the
   *     quorum does not respond
   */
  record Delayed(EtcdException reason) implements MembershipEvent {}
}
