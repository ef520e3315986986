package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Bytes;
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
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The key range of a watch, together with its namespace. It builds the create request, which adds
 * the namespace prefix to the keys, and converts events, which removes the prefix.
 *
 * @param names the range without the namespace prefix, as the application sees it
 * @param calls has the watch's call settings and permissions
 * @param hiddenSlots hides the slots, the helper keys of exactly-once writes. Null if there is
 *     nothing to hide, so that an idle watch does not have to keep a filter
 */
record WatchedRange(
    Namespace namespace, KeyRange names, Calls calls, @Nullable SlotFilter hiddenSlots) {
  private static final String OPERATION = Rpcs.Watch.STREAM.operation();

  private static final Bytes LOWEST_BYTE = Bytes.of((byte) 0);
  private static final Bytes AFTER_ALL_TEXT = Bytes.of((byte) 0xff); // never occurs in UTF-8

  static WatchedRange of(Calls calls, Namespace namespace, KeyRange names) {
    SlotFilter filter = slotFilter(calls, namespace, names);
    return new WatchedRange(namespace, names, calls, filter.hidesKeys() ? filter : null);
  }

  /** Returns a reader with the watch's namespace and permissions. */
  RangeReader reader() {
    return new RangeReader(calls.background(), namespace, OPERATION);
  }

  SlotFilter slotFilter() {
    return slotFilter(calls, namespace, names);
  }

  private static SlotFilter slotFilter(Calls calls, Namespace namespace, KeyRange names) {
    return new SlotFilter(calls.background(), namespace, names, OPERATION);
  }

  /** Returns the changes that the application may see. */
  List<WatchEvent.Change> visible(List<WatchEvent.Change> changes) {
    if (names.isSingleKey() && calls.settings().hasUnmergedWatches()) {
      return changes.stream().filter(change -> names.contains(change.key())).toList();
    }
    return hiddenSlots == null ? changes : hiddenSlots.keep(changes, WatchEvent.Change::key);
  }

  /**
   * Returns a request that creates a watch. The request always enables progress notifications,
   * which keep the resume revision of a quiet watch recent.
   *
   * @param start the first revision to receive; 0 for all changes after the watch is created
   * @param id the watch ID to request
   * @param isFragmented whether to ask the server to split large messages into fragments
   */
  WatchRequest create(WatchOptions options, long start, long id, boolean isFragmented) {
    KeyRange keys = keys();
    WatchCreateRequest.Builder request =
        WatchCreateRequest.newBuilder()
            .setKey(Wire.bytes(keys.start()))
            .setRangeEnd(Wire.bytes(requestedEnd(keys)))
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

  /**
   * Returns the range end for a create request. {@code etcd grpc-proxy} merges all watches that
   * have the same range, so a watch that must not be merged gets a random end. That end is just
   * after a single key, or just before the end of a prefix, so the range stays within the prefix
   * for which the user has permission.
   */
  private Bytes requestedEnd(KeyRange keys) {
    if (!calls.settings().hasUnmergedWatches()
        || !(keys.isSingleKey() || keys.equals(KeyRange.prefix(keys.start())))) {
      return keys.end();
    }
    return keys.start()
        .append(keys.isSingleKey() ? LOWEST_BYTE : AFTER_ALL_TEXT)
        .append(Bytes.utf8(Long.toHexString(calls.scheduler().uniqueId())));
  }

  /** Returns the range including the namespace prefix. */
  KeyRange keys() {
    return namespace.addPrefix(names);
  }

  /** Returns the first key of the range, including the namespace prefix. */
  KeyRange firstKey() {
    return KeyRange.key(keys().start());
  }

  /** Converts an event from its wire format, and removes the namespace prefix from its keys. */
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
