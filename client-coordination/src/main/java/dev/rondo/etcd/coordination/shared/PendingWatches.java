package dev.rondo.etcd.coordination.shared;

import dev.rondo.etcd.kv.watch.Watch;
import java.util.concurrent.CompletableFuture;

/** Helps with watches whose creation etcd may not have confirmed yet. */
public final class PendingWatches {
  private PendingWatches() {}

  /** Cancels the creation of the watch, or closes the watch if it has already been created. */
  public static void close(CompletableFuture<Watch> watch) {
    if (!watch.cancel(true)) {
      var unused = watch.thenAccept(Watch::close);
    }
  }
}
