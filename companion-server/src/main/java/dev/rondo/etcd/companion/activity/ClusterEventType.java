package dev.rondo.etcd.companion.activity;

/** What happened to a member. Later versions may add constants. */
public enum ClusterEventType {
  /** It started, for the first time or again. */
  STARTED,
  /** It was killed, which also ends its pause and its leadership. */
  KILLED,
  /** It was stopped or removed from the cluster, which also ends its pause and its leadership. */
  STOPPED,
  /** It was paused. */
  PAUSED,
  /** It was resumed. */
  RESUMED,
  /** It was disconnected from the other members. */
  ISOLATED,
  /** All its links were delayed through the console. */
  DELAYED,
  /** Its isolation, its slowness and the faults of its links ended. */
  HEALED,
  /** It became the leader. */
  ELECTED,
  /** It noticed that it no longer leads, which may be after its successor was elected. */
  DEPOSED,
  /** It began to answer its clients late, or that delay changed. */
  SLOWED
}
