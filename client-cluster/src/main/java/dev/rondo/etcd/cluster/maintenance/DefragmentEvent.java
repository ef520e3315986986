package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.MemberId;

/**
 * A progress event of {@link MaintenanceClient#defragmentCluster()}: {@link Started} and {@link
 * DefragmentedMember} for each member, and {@link LeaderMoved} before the leader's turn. Each event
 * prints as a line for a log.
 *
 * <p>Later versions of Rondo may add event types, so ignore events that you do not recognize.
 */
public interface DefragmentEvent {
  /**
   * Reports that the client has asked a member to defragment.
   *
   * @param id the member's ID
   * @param name the member's name
   */
  record Started(MemberId id, String name) implements DefragmentEvent {
    @Override
    public String toString() {
      return "defragmenting " + name;
    }
  }

  /**
   * Reports that the client has transferred the etcd leadership.
   *
   * @param id the new leader's ID
   * @param name the new leader's name
   */
  record LeaderMoved(MemberId id, String name) implements DefragmentEvent {
    @Override
    public String toString() {
      return "moved the leadership to " + name;
    }
  }
}
