package dev.rondo.etcd.kv.watch;

/** The state of a watch, as returned by {@link Watch#state}. */
public enum WatchState {
  /** The server has not created the watch yet. */
  STARTING,
  /** The watch is connected, and is receiving changes. */
  ACTIVE,
  /**
   * The watch is connected, but its member has left a watch heartbeat unanswered for 2 s, or the
   * watch's stream has lagged for that long, and the watch cannot fail over: either no other member
   * does better, or a compaction keeps the watch from resuming elsewhere. Changes may arrive late
   * or not at all; see {@link Watch#staleness}.
   */
  STALE,
  /** The watch has lost its stream to etcd, and the client is trying to resume it. */
  DISCONNECTED,
  /**
   * The watch's buffer is full, because the application consumes events too slowly. The watch
   * resumes once the application has consumed half of the buffer.
   */
  BEHIND,
  /**
   * The watch is reading and delivering the current contents of its range, either because it has
   * missed changes or because it starts with {@link WatchOptions#currentFirst()}.
   */
  RESYNCING,
  /**
   * The watch has ended permanently, although the application did not close it. {@link Watch#end}
   * returns the reason.
   */
  ENDED,
  /** The application closed the watch. */
  CLOSED
}
