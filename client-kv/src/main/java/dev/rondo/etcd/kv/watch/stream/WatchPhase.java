package dev.rondo.etcd.kv.watch.stream;

import java.util.concurrent.Future;

/** The internal phase of a {@link ResumableWatch}. A watch is always in exactly one phase. */
sealed interface WatchPhase {
  /**
   * Cancels the work that is in progress in this phase, because the watch is leaving the phase
   * early.
   */
  default void cancel() {}

  /** The watch is waiting for the {@link WatchManager} to assign it to a stream. */
  record Unassigned() implements WatchPhase {}

  /** The watch is on a stream. Its placement says whether the server has created it. */
  record Attached(WatchStream stream, WatchPlacement placement) implements WatchPhase {
    @Override
    public void cancel() {
      stream.cancel(placement);
    }
  }

  /**
   * The watch has left its stream because its buffer is full. Further changes stay on the server,
   * so that they do not delay other watches.
   */
  record Parked() implements WatchPhase {}

  /**
   * A server has rejected the watch with "permission denied", and a read is checking whether the
   * true reason is an expired token.
   */
  record CheckingDenial(Future<?> read) implements WatchPhase {
    @Override
    public void cancel() {
      read.cancel(true);
    }
  }

  /** The watch is reading and delivering the current contents of its range. */
  record Resyncing(Resync resync) implements WatchPhase {
    @Override
    public void cancel() {
      resync.stop();
    }
  }

  /** The watch was closed or has ended. */
  record Over() implements WatchPhase {}
}
