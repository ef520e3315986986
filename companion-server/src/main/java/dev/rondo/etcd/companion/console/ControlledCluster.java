package dev.rondo.etcd.companion.console;

import dev.rondo.etcd.companion.activity.CallRecording;
import dev.rondo.etcd.companion.activity.ClusterEvent;
import java.time.Duration;
import java.util.List;

/** What the console needs of a cluster. Only {@link #apply} may block. */
public interface ControlledCluster {
  /** Returns all members, in the order of their numbers. */
  List<MemberSnapshot> members();

  /** Returns the latest events, with strictly increasing times. */
  List<ClusterEvent> events();

  /** Makes all members forget all tokens. */
  void forgetTokens();

  /** Starts a recording. */
  CallRecording recordCalls();

  /**
   * Does something to the member with this number, and returns when it is in force.
   *
   * @param delay for {@link MemberAction#DELAY} and {@link MemberAction#SLOW}
   * @throws IllegalStateException if the state of the cluster does not allow it
   */
  void apply(int member, MemberAction action, Duration delay);
}
