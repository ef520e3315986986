package dev.rondo.etcd.kv.typed;

import dev.rondo.etcd.api.Revision;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Some consecutive keys of a typed view, at one revision.
 *
 * @param values by key, in etcd's order
 * @param revision the revision at which they were read
 * @param next the key to pass to {@code pageAfter}; empty on the last page
 * @param <T> the type of the values
 */
public record TypedPage<T>(Map<String, T> values, Revision revision, Optional<String> next) {
  /** Copies the map, and keeps its order. */
  public TypedPage {
    values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
  }

  /** Returns the size and the revision, but no values, which may be secrets. */
  @Override
  public String toString() {
    return "TypedPage[size=%s, revision=%s, isLast=%s]"
        .formatted(values.size(), revision, next.isEmpty());
  }
}
