package dev.rondo.etcd.kv.watch.stream;

import java.util.concurrent.Future;

/** Where a {@link ResumableWatch} stands. It is in exactly one phase at a time. */
sealed interface WatchPhase {
  /** Stops what is under way in this phase, because the watch leaves it early. */
  default void cancel() {}

  /** The watch waits until the manager assigns it to a stream. */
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
   * and do not delay other watches.
   */
  record Parked() implements WatchPhase {}

  /** A server has denied permission, and a read checks whether that is the real reason. */
  record CheckingDenial(Future<?> read) implements WatchPhase {
    @Override
    public void cancel() {
      read.cancel(true);
    }
  }

  /** The watch delivers the current contents of its range. */
  record Resyncing(Resync resync) implements WatchPhase {
    @Override
    public void cancel() {
      resync.stop();
    }
  }

  /** The watch was closed or has ended. */
  record Over() implements WatchPhase {}
}
