package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Watches of which the first one that finds something ends all. Used in the recipes' tasks only.
 */
final class KeyWatches {
  private final List<CompletableFuture<Watch>> watches = new ArrayList<>();

  /**
   * Closes all watches and runs {@code task} at the first event that is {@code awaited}, or when
   * the watch ends by itself, for example because of a compaction.
   *
   * @param client calls the listener in the recipes' tasks
   * @param task receives the event; null if the watch has ended
   */
  void add(
      AsyncKvClient client,
      KeyRange range,
      Consumer<WatchOptions> options,
      Predicate<WatchEvent> awaited,
      Consumer<@Nullable WatchEvent> task) {
    Consumer<@Nullable WatchEvent> once =
        cause -> {
          if (!watches.isEmpty()) { // else another watch was first
            close();
            task.accept(cause);
          }
        };
    CompletableFuture<Watch> watch =
        client.watch(
            range,
            options,
            new WatchListener() {
              @Override
              public void onBatch(WatchBatch batch) {
                batch.events().stream().filter(awaited).findFirst().ifPresent(once);
              }

              @Override
              public void onEnd(WatchEnd end) {
                once.accept(null);
              }
            });
    watches.add(watch);
    var unused =
        watch.exceptionally(
            failure -> {
              once.accept(null);
              return null;
            });
  }

  /** Runs {@code task} once servers have created all watches. */
  void whenCreated(Runnable task) {
    var unused = CompletableFuture.allOf(watches.toArray(CompletableFuture[]::new)).thenRun(task);
  }

  void close() {
    List<CompletableFuture<Watch>> closing = List.copyOf(watches);
    watches.clear();
    for (CompletableFuture<Watch> watch : closing) {
      if (!watch.cancel(true)) {
        var unused = watch.thenAccept(Watch::close);
      }
    }
  }
}
