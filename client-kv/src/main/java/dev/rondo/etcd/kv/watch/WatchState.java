package dev.rondo.etcd.kv.watch;

/** The state of a watch. */
public enum WatchState {
  /** The server has not created the watch yet. */
  STARTING,
  /** Changes are delivered as they are made. */
  ACTIVE,
  /**
   * The watch is at a member that has not confirmed for two seconds that it is current, and there
   * is no better one. Changes may be late, or not come at all; see {@link Watch#staleness}.
   */
  STALE,
  /** The watch lost its endpoint, and resumes as soon as it can. */
  DISCONNECTED,
  /** The buffer is full. The watch resumes when half of the buffer was consumed. */
  BEHIND,
  /** The watch missed changes, and delivers the current contents of the range. */
  RESYNCING,
  /** The watch ended by itself for a {@linkplain WatchEnd reason}. */
  ENDED,
  /** The application closed the watch. */
  CLOSED
}
