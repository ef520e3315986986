package dev.rondo.etcd.kv.range;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a {@link ChildListing} still has to look at, as a sequence of ranges in key order.
 *
 * <p>For every request, etcd counts all keys in the requested range, whatever the limit. If each
 * request covered all remaining keys, etcd's work would grow with the number of children times the
 * number of keys. A range with many keys is therefore split, like a node of a trie. For example,
 * after the child {@code user-17/}, the names that begin with {@code u} are read first. If those
 * are still too many keys, the next split separates the names that begin with {@code us}.
 */
final class UnlistedKeys {
  /**
   * A range that contains the keys of children whose names share their first {@code depth} bytes.
   */
  private record Part(KeyRange keys, int depth) {}

  private final Bytes prefix;
  private final Deque<Part> parts = new ArrayDeque<>();

  UnlistedKeys(Bytes prefix) {
    this.prefix = prefix;
    parts.add(new Part(KeyRange.prefix(prefix), 0));
  }

  boolean isEmpty() {
    return parts.isEmpty();
  }

  /** Returns the range to read next. */
  KeyRange first() {
    return parts.element().keys();
  }

  /** Replaces the first range with the part of it that is left; null if it has been read. */
  void advanceTo(@Nullable KeyRange rest) {
    int depth = parts.remove().depth();
    if (rest != null) {
      parts.push(new Part(rest, depth));
    }
  }

  /**
   * Removes the descendants of a child from the first range, which must begin among them or
   * directly after them.
   *
   * @param name the name of the child, including its final separator
   * @param shouldSplit whether the range has so many keys that a narrower one is worth an extra
   *     request
   */
  void skipDescendants(Bytes name, boolean shouldSplit) {
    Part part = parts.remove();
    for (KeyRange rest : KeyRanges.minus(part.keys(), KeyRange.prefix(prefix.append(name)))) {
      parts.push(new Part(rest, part.depth()));
      if (shouldSplit && part.depth() + 1 < name.size()) {
        splitFirst(Bytes.of(Arrays.copyOf(name.toByteArray(), part.depth() + 1)));
      }
    }
  }

  /** Gives the keys whose names begin with {@code start} a range of their own, if any are left. */
  private void splitFirst(Bytes start) {
    KeyRange similar = KeyRange.prefix(prefix.append(start));
    Part part = parts.element();
    if (!similar.contains(part.keys().start())) {
      return;
    }
    parts.remove();
    List<KeyRange> others = KeyRanges.minus(part.keys(), similar);
    others.forEach(keys -> parts.push(new Part(keys, part.depth())));
    KeyRange narrowed =
        others.isEmpty() ? part.keys() : KeyRange.interval(part.keys().start(), similar.end());
    parts.push(new Part(narrowed, start.size()));
  }
}
