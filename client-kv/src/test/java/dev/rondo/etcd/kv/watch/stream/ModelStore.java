package dev.rondo.etcd.kv.watch.stream;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.wire.Event;
import dev.rondo.etcd.wire.KeyValue;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * An in-memory model of etcd's key-value store and its history, for tests of watches and caches.
 * Keys are strings.
 */
public final class ModelStore {
  public static final long CLUSTER = 0xc1;

  private final NavigableMap<Long, NavigableMap<String, KeyValue>> states = new TreeMap<>();
  private final NavigableMap<Long, List<Event>> changes = new TreeMap<>();
  // The same changes without prev_kv.
  private final NavigableMap<Long, List<Event>> plainChanges = new TreeMap<>();
  private long compacted;

  public ModelStore() {
    states.put(1L, new TreeMap<>());
  }

  public long revision() {
    return states.lastKey();
  }

  public long compacted() {
    return compacted;
  }

  public NavigableMap<String, KeyValue> state() {
    return states.lastEntry().getValue();
  }

  /** Returns the store's contents at {@code revision}. */
  public NavigableMap<String, KeyValue> state(long revision) {
    return states.floorEntry(revision).getValue();
  }

  /**
   * Advances the revision by {@code count} without any events, as if keys outside the watched
   * ranges had changed.
   */
  public void skip(int count) {
    states.put(revision() + count, state());
  }

  public void put(String... keys) {
    apply(keys, new String[0]);
  }

  public void delete(String... keys) {
    apply(new String[0], keys);
  }

  /**
   * Applies the puts and deletes as one transaction. If no key changes, the revision stays the
   * same.
   */
  public void apply(String[] puts, String[] deletes) {
    long revision = revision() + 1;
    NavigableMap<String, KeyValue> state = new TreeMap<>(state());
    List<Event> events = new ArrayList<>();
    for (String key : puts) {
      KeyValue before = state.get(key);
      KeyValue after =
          KeyValue.newBuilder()
              .setKey(ByteString.copyFromUtf8(key))
              .setValue(ByteString.copyFromUtf8(key + "@" + revision))
              .setCreateRevision(before == null ? revision : before.getCreateRevision())
              .setModRevision(revision)
              .setVersion(before == null ? 1 : before.getVersion() + 1)
              .build();
      events.add(event(Event.EventType.PUT, after, before));
      state.put(key, after);
    }
    for (String key : deletes) {
      KeyValue before = state.remove(key);
      if (before != null) {
        KeyValue gone =
            KeyValue.newBuilder().setKey(before.getKey()).setModRevision(revision).build();
        events.add(event(Event.EventType.DELETE, gone, before));
      }
    }
    if (!events.isEmpty()) {
      states.put(revision, state);
      changes.put(revision, events);
      plainChanges.put(
          revision, events.stream().map(event -> event.toBuilder().clearPrevKv().build()).toList());
    }
  }

  private static Event event(Event.EventType type, KeyValue kv, KeyValue before) {
    Event.Builder event = Event.newBuilder().setType(type).setKv(kv);
    if (before != null) {
      event.setPrevKv(before);
    }
    return event.build();
  }

  public void compact(long revision) {
    compacted = Math.max(compacted, revision);
  }

  /** Rolls the store back to {@code revision}, as a restore from a backup does. */
  public void restore(long revision) {
    NavigableMap<String, KeyValue> then = state(revision);
    states.tailMap(revision, true).clear();
    states.put(revision, then);
    changes.tailMap(revision, false).clear();
    plainChanges.tailMap(revision, false).clear();
  }

  /**
   * Returns all changes at or after {@code revision}, grouped by revision. Includes changes that
   * have been compacted.
   */
  public NavigableMap<Long, List<Event>> from(long revision, boolean isPrevKv) {
    return (isPrevKv ? changes : plainChanges).tailMap(revision, true);
  }

  public static Bytes bytes(ByteString bytes) {
    return Bytes.of(bytes.toByteArray());
  }

  public RangeResponse answer(RangeRequest request) {
    return answer(request, revision());
  }

  /** Answers a read like a member that has only applied the revisions up to {@code last}. */
  public RangeResponse answer(RangeRequest request, long last) {
    long revision = request.getRevision() == 0 ? last : request.getRevision();
    KeyRange range = new KeyRange(bytes(request.getKey()), bytes(request.getRangeEnd()));
    List<KeyValue> found =
        state(revision).values().stream().filter(kv -> range.contains(bytes(kv.getKey()))).toList();
    List<KeyValue> young =
        found.stream().filter(kv -> kv.getModRevision() >= request.getMinModRevision()).toList();
    int limit =
        request.getLimit() == 0 ? young.size() : (int) Math.min(request.getLimit(), young.size());
    return RangeResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setClusterId(CLUSTER).setRevision(last))
        .addAllKvs(young.subList(0, limit))
        .setCount(found.size())
        .setMore(limit < young.size())
        .build();
  }

  List<WatchEvent> changesFrom(long revision, boolean isPrevKv) {
    return from(revision, isPrevKv).values().stream()
        .flatMap(List::stream)
        .<WatchEvent>map(event -> WatchedRange.change(Namespace.ROOT, event))
        .toList();
  }
}
