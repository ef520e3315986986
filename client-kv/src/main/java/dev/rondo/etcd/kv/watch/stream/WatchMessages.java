package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.internal.MalformedResponse;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.wire.Event;
import dev.rondo.etcd.wire.WatchCancelRequest;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchRequest;
import java.util.Optional;

/**
 * Creates the requests of watches and converts their events. Adds and removes the key prefix of the
 * namespace.
 */
final class WatchMessages {
  private static final String OPERATION = "watch";

  private final Namespace namespace;

  WatchMessages(Namespace namespace) {
    this.namespace = namespace;
  }

  /**
   * Returns a request that creates a watch. It enables progress notifications, which keep the
   * revision of an idle watch recent.
   *
   * @param start the first revision to receive; 0 for all changes after the creation
   * @param id the requested id of the watch
   * @param isFragmented whether the server is to split large batches
   */
  WatchRequest create(
      KeyRange range, WatchOptions options, long start, long id, boolean isFragmented) {
    KeyRange keys = keys(range);
    WatchCreateRequest.Builder request =
        WatchCreateRequest.newBuilder()
            .setKey(Wire.bytes(keys.start()))
            .setRangeEnd(Wire.bytes(keys.end()))
            .setStartRevision(start)
            .setProgressNotify(true)
            .setPrevKv(options.isPrevKv())
            .setWatchId(id)
            .setFragment(isFragmented);
    if (!options.hasPuts()) {
      request.addFilters(WatchCreateRequest.FilterType.NOPUT);
    }
    if (!options.hasDeletes()) {
      request.addFilters(WatchCreateRequest.FilterType.NODELETE);
    }
    return WatchRequest.newBuilder().setCreateRequest(request).build();
  }

  /** Returns a range as keys of the whole store. */
  KeyRange keys(KeyRange range) {
    return namespace.addPrefix(range);
  }

  static WatchRequest cancel(long id) {
    return WatchRequest.newBuilder()
        .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
        .build();
  }

  /** Converts an event. */
  WatchEvent.Change change(Event event) {
    if (!event.hasKv()) {
      throw MalformedResponse.exception(OPERATION, "an event has no key");
    }
    Optional<KeyValue> prevKv =
        event.hasPrevKv() ? Optional.of(keyValue(event.getPrevKv())) : Optional.empty();
    return switch (event.getType()) {
      case PUT -> new WatchEvent.Put(keyValue(event.getKv()), prevKv);
      case DELETE ->
          new WatchEvent.Delete(
              namespace.removePrefix(Wire.bytes(event.getKv().getKey()), OPERATION),
              Wire.revision(event.getKv().getModRevision()),
              prevKv);
      case UNRECOGNIZED ->
          throw MalformedResponse.exception(OPERATION, "an event is neither a put nor a delete");
    };
  }

  private KeyValue keyValue(dev.rondo.etcd.wire.KeyValue kv) {
    return namespace.removePrefix(Wire.keyValue(kv), OPERATION);
  }
}
