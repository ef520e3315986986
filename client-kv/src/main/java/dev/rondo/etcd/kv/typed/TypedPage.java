package dev.rondo.etcd.kv.typed;

import dev.rondo.etcd.api.Revision;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * One page of a typed view: consecutive keys with their decoded values, all read at the same
 * revision.
 *
 * @param values the values by key, sorted by key as etcd sorts them
 * @param revision the revision at which this page was read
 * @param next the key to pass to {@code pageAfter} to get the next page; empty on the last page
 * @param <T> the type of the values
 */
public record TypedPage<T>(Map<String, T> values, Revision revision, Optional<String> next) {
  /** Creates a page with an immutable copy of {@code values}, in the same order. */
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
