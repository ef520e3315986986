package dev.rondo.etcd.jetcd.call;

import dev.rondo.etcd.kv.watch.Watch;
import java.util.concurrent.CompletableFuture;

/** Closes watches whose creation may still be in progress. */
public final class StartingWatches {
  private StartingWatches() {}

  /** Cancels the creation of a watch, or closes the watch if it has already been created. */
  public static void close(CompletableFuture<Watch> watch) {
    if (!watch.cancel(true)) {
      var unused = watch.thenAccept(Watch::close);
    }
  }
}
