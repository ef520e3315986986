package dev.rondo.etcd.companion.service;

import dev.rondo.etcd.companion.watch.ResponseStream;
import dev.rondo.etcd.companion.watch.WatchHub;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import java.util.concurrent.CompletableFuture;

/** A watch inside the server, which ends with its first response after its creation. */
final class NextChanges implements ResponseStream {
  private final CompletableFuture<WatchResponse> first = new CompletableFuture<>();

  private NextChanges() {}

  /**
   * Completes with the first events, or without any if the revision is compacted. Cancelling the
   * future ends the watch.
   */
  static CompletableFuture<WatchResponse> of(WatchHub hub, WatchCreateRequest.Builder watch) {
    var changes = new NextChanges();
    var stream = hub.open(changes);
    var unused = changes.first.whenComplete((response, failure) -> stream.end());
    stream.receive(WatchRequest.newBuilder().setCreateRequest(watch).build());
    return changes.first;
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void send(WatchResponse response) {
    if (response.getCanceled() || response.getEventsCount() > 0) {
      first.complete(response);
    }
  }

  /** Does nothing: there is only one request. */
  @Override
  public void request(int count) {}

  @Override
  public void fail(RuntimeException cause) {
    first.completeExceptionally(cause);
  }
}
