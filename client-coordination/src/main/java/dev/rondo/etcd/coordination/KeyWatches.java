package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.coordination.shared.PendingWatches;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchEvent.Resynced;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A set of watches that wait for whichever event comes first. As soon as one watch sees its event,
 * all of the watches are closed. Confined to the task loop ({@link Recipes#tasks}).
 */
final class KeyWatches {
  private final List<CompletableFuture<Watch>> watches = new ArrayList<>();

  /**
   * Adds a watch. When that watch receives an event that matches {@code awaited}, all watches are
   * closed and {@code task} runs. This also happens if the watch cannot be created, ends by itself,
   * or has missed changes because of a compaction.
   *
   * <p>The watch resyncs after a compaction only so that it may leave a faulty member. Otherwise it
   * would stay there for minutes, and a holder would not learn that its key has been deleted.
   *
   * @param client must call its listeners in the task loop
   * @param task receives the matching event, or null if the watch has failed, ended or missed
   *     changes
   */
  void add(
      AsyncKvClient client,
      KeyRange range,
      Consumer<WatchOptions> options,
      Predicate<WatchEvent> awaited,
      Consumer<@Nullable WatchEvent> task) {
    Consumer<@Nullable WatchEvent> once =
        cause -> {
          if (!watches.isEmpty()) { // otherwise another watch has already fired
            close();
            task.accept(cause);
          }
        };
    CompletableFuture<Watch> watch =
        client.watch(
            range,
            options.andThen(WatchOptions::resyncWhenCompacted),
            new WatchListener() {
              @Override
              public void onBatch(WatchBatch batch) {
                batch.events().stream()
                    .filter(event -> event instanceof Resynced || awaited.test(event))
                    .findFirst()
                    .ifPresent(event -> once.accept(event instanceof Resynced ? null : event));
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

  /** Runs {@code task} once etcd has confirmed the creation of all current watches. */
  void whenCreated(Runnable task) {
    var unused = CompletableFuture.allOf(watches.toArray(CompletableFuture[]::new)).thenRun(task);
  }

  void close() {
    List<CompletableFuture<Watch>> closing = List.copyOf(watches);
    watches.clear();
    closing.forEach(PendingWatches::close);
  }
}
