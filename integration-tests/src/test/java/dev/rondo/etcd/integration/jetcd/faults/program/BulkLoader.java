package dev.rondo.etcd.integration.jetcd.faults.program;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.kv.PutResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/**
 * Starts many puts at once, while the listener of the mirror is busy. Notes one put for each way in
 * which they end.
 */
final class BulkLoader implements Actor {
  private final Stage stage;
  private final WatchedMirror mirror;
  private final int count;

  BulkLoader(Stage stage, WatchedMirror mirror, int count) {
    this.stage = stage;
    this.mirror = mirror;
    this.count = count;
  }

  @Override
  public void take(RoundStep step) {
    if (step == RoundStep.DURING) {
      mirror.lagDuring(this::load);
    }
  }

  private void load() {
    List<CompletableFuture<PutResponse>> puts =
        IntStream.range(0, count)
            .mapToObj(i -> stage.kv().put(stage.key(WatchedMirror.KEYS + i), ByteSequence.EMPTY))
            .toList();
    Map<String, CompletableFuture<PutResponse>> examples = new HashMap<>();
    puts.forEach(put -> examples.putIfAbsent(outcome(put), put));
    examples.forEach(
        (outcome, put) ->
            stage.notebook().call("bulk loader: " + outcome, Topic.PUT, () -> put, any -> ""));
  }

  private static String outcome(CompletableFuture<PutResponse> put) {
    try {
      put.join();
      return "success";
    } catch (CompletionException e) {
      return Notebook.describe(e.getCause());
    }
  }
}
