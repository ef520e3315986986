package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MalformedResponse;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.kv.range.RangeReader;
import dev.rondo.etcd.kv.range.SlotFilter;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.wire.Event;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchRequest;
import java.util.Optional;

/**
 * The keys of a watch in their namespace. Creates the requests for them and converts their events,
 * which adds and removes the prefix.
 *
 * @param names the range without the prefix
 * @param reader has the namespace and the permissions of the watch
 */
record WatchedRange(
    Namespace namespace, KeyRange names, RangeReader reader, SlotFilter slotFilter) {
  private static final String OPERATION = Rpcs.Watch.STREAM.operation();

  WatchedRange(Calls calls, Namespace namespace, KeyRange names) {
    this(
        namespace,
        names,
        new RangeReader(calls.background(), namespace, OPERATION),
        new SlotFilter(calls.background(), namespace, names, OPERATION));
  }

  /**
   * Returns a request that creates a watch. It enables progress notifications, which keep the
   * revision of an idle watch recent.
   *
   * @param start the first revision to receive; 0 for all changes after the creation
   * @param id the requested id of the watch
   * @param isFragmented whether the server is to split large batches
   */
  WatchRequest create(WatchOptions options, long start, long id, boolean isFragmented) {
    KeyRange keys = keys();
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

  /** Returns the range as keys of the whole store. */
  KeyRange keys() {
    return namespace.addPrefix(names);
  }

  /** Returns the first key of the range, as a key of the whole store. */
  KeyRange firstKey() {
    return KeyRange.key(keys().start());
  }

  /** Converts an event. */
  static WatchEvent.Change change(Namespace namespace, Event event) {
    if (!event.hasKv()) {
      throw MalformedResponse.exception(OPERATION, "the server sent an event without a key");
    }
    Optional<KeyValue> prevKv =
        event.hasPrevKv() ? Optional.of(keyValue(namespace, event.getPrevKv())) : Optional.empty();
    return switch (event.getType()) {
      case PUT -> new WatchEvent.Put(keyValue(namespace, event.getKv()), prevKv);
      case DELETE ->
          new WatchEvent.Delete(
              namespace.removePrefix(Wire.bytes(event.getKv().getKey()), OPERATION),
              Wire.revision(event.getKv().getModRevision()),
              prevKv);
      case UNRECOGNIZED ->
          throw MalformedResponse.exception(
              OPERATION, "the server sent an event that is neither a put nor a delete");
    };
  }

  private static KeyValue keyValue(Namespace namespace, dev.rondo.etcd.wire.KeyValue kv) {
    return namespace.removePrefix(Wire.keyValue(kv), OPERATION);
  }
}
