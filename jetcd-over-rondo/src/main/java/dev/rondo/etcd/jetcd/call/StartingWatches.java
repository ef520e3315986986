package dev.rondo.etcd.jetcd.call;

import dev.rondo.etcd.kv.watch.Watch;
import java.util.concurrent.CompletableFuture;

/** Ends watches that may still be starting. */
public final class StartingWatches {
  private StartingWatches() {}

  /** Cancels the creation of a watch, or closes the watch if it is too late for that. */
  public static void close(CompletableFuture<Watch> watch) {
    if (!watch.cancel(true)) {
      var unused = watch.thenAccept(Watch::close);
    }
  }
}
