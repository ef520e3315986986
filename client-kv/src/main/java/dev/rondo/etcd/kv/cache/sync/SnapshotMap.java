package dev.rondo.etcd.kv.cache.sync;

import com.google.common.collect.ForwardingNavigableMap;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyValue;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * The map that {@code CacheSnapshot.map()} returns. It wraps the PCollections map, whose {@code
 * firstEntry} and {@code lastEntry} throw an exception if the map is empty. This wrapper and its
 * views return null instead, as {@link NavigableMap} specifies.
 */
@SuppressWarnings("NullAway") // Guava's class also supports maps with null keys
final class SnapshotMap extends ForwardingNavigableMap<Bytes, KeyValue> {
  private final NavigableMap<Bytes, KeyValue> map;

  SnapshotMap(NavigableMap<Bytes, KeyValue> map) {
    this.map = map;
  }

  @Override
  protected NavigableMap<Bytes, KeyValue> delegate() {
    return map;
  }

  @Override
  public Map.@Nullable Entry<Bytes, KeyValue> firstEntry() {
    return map.isEmpty() ? null : map.firstEntry();
  }

  @Override
  public Map.@Nullable Entry<Bytes, KeyValue> lastEntry() {
    return map.isEmpty() ? null : map.lastEntry();
  }

  @Override
  public NavigableMap<Bytes, KeyValue> descendingMap() {
    return new SnapshotMap(map.descendingMap());
  }

  @Override
  public NavigableMap<Bytes, KeyValue> headMap(Bytes to) {
    return headMap(to, false);
  }

  @Override
  public NavigableMap<Bytes, KeyValue> headMap(Bytes to, boolean isInclusive) {
    return new SnapshotMap(map.headMap(to, isInclusive));
  }

  @Override
  public NavigableMap<Bytes, KeyValue> tailMap(Bytes from) {
    return tailMap(from, true);
  }

  @Override
  public NavigableMap<Bytes, KeyValue> tailMap(Bytes from, boolean isInclusive) {
    return new SnapshotMap(map.tailMap(from, isInclusive));
  }

  @Override
  public NavigableMap<Bytes, KeyValue> subMap(Bytes from, Bytes to) {
    return subMap(from, true, to, false);
  }

  @Override
  public NavigableMap<Bytes, KeyValue> subMap(
      Bytes from, boolean isFromInclusive, Bytes to, boolean isToInclusive) {
    return new SnapshotMap(map.subMap(from, isFromInclusive, to, isToInclusive));
  }
}
