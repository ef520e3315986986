package dev.rondo.etcd.kv.range;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.kv.range.RangeReader.Page;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Hides the slots (the helper keys of exactly-once writes) from a watch or cache whose range
 * includes them. If the whole range lies inside the slot prefix, nothing is hidden. All keys are
 * relative to the namespace. Immutable.
 */
public final class SlotFilter {
  /** How much data one check for changes may cover. etcd before 3.7 loads all of it. */
  private static final long MAX_CHECKED_BYTES = 16 << 20;

  private final RangeReader reader;
  private final String operation;
  private final KeyRange range;
  private final @Nullable KeyRange slots; // null if nothing is hidden
  private final List<KeyRange> parts; // the parts of the range before and after the slots

  /**
   * Creates a filter.
   *
   * @param operation the name of the operation in exceptions
   */
  public SlotFilter(Calls calls, Namespace namespace, KeyRange range, String operation) {
    this.reader = new RangeReader(calls, namespace, operation);
    this.operation = operation;
    this.range = range;
    KeyRange whole = namespace.addPrefix(range);
    KeyRange allSlots = calls.writeSettings().slots();
    if (KeyRanges.overlap(whole, allSlots) && !KeyRanges.minus(whole, allSlots).isEmpty()) {
      this.slots = KeyRange.prefix(namespace.removePrefix(allSlots.start(), operation));
      this.parts = KeyRanges.minus(range, slots);
    } else {
      this.slots = null;
      this.parts = List.of(range);
    }
  }

  /** Returns whether the range contains slots that must be hidden. */
  public boolean hidesKeys() {
    return slots != null;
  }

  /** Returns {@code items} without those whose keys are hidden slots. */
  public <T> List<T> keep(List<T> items, Function<T, Bytes> key) {
    KeyRange hole = slots;
    return hole == null
        ? items
        : items.stream().filter(item -> !hole.contains(key.apply(item))).toList();
  }

  /** Returns the position at the start of the range, at the newest revision. */
  public RangeCursor start(int maxKeys) {
    return RangeCursor.start(range, Revision.NONE, Math.min(maxKeys, reader.safePageKeys()));
  }

  /**
   * Reads the next page. The page's keys and the number of remaining keys both exclude the slots,
   * so the first page may be empty even if it is not the last one.
   *
   * @param timeout the timeout for each request, which replaces the call timeout
   */
  public CompletableFuture<Page> read(RangeCursor cursor, Duration timeout) {
    CompletableFuture<Page> page = reader.with(reader.calls().within(timeout)).read(cursor);
    KeyRange hole = slots;
    return hole == null
        ? page
        : Operations.thenCall(operation, page, read -> withoutSlots(read, hole));
  }

  /** Only the first page needs a request here, because it removes the slots from the cursor. */
  private CompletableFuture<Page> withoutSlots(Page page, KeyRange hole) {
    List<KeyValue> kvs = keep(page.kvs(), KeyValue::key);
    if (page.isLast() || !page.rest().willRead(hole)) {
      return CompletableFuture.completedFuture(new Page(page.header(), kvs, page.rest()));
    }
    Bytes last = page.kvs().get(page.kvs().size() - 1).key();
    KeyRange unread = KeyRanges.after(KeyRanges.common(range, hole), last).orElseThrow();
    return Operations.map(
        operation,
        reader.count(unread, page.revision()),
        hidden -> new Page(page.header(), kvs, page.rest().skipping(hole, hidden)));
  }

  /**
   * Checks whether the range has changed since revision {@code then}. If it has not, returns the
   * revision at which it was checked. Otherwise returns {@link Revision#NONE}. The range counts as
   * unchanged if no key has a later mod revision and the number of keys is the same.
   *
   * @param known the keys at revision {@code then}, in key order
   */
  public CompletableFuture<Revision> unchangedUntil(Revision then, Collection<KeyValue> known) {
    return unchangedUntil(then, known.size(), divide(known).iterator(), Revision.NONE);
  }

  private CompletableFuture<Revision> unchangedUntil(
      Revision then, long count, Iterator<KeyRange> unchecked, Revision revision) {
    return Operations.thenCall(
        operation,
        reader.changesAfter(unchecked.next(), then, revision),
        found -> {
          if (!found.hasPuts() && unchecked.hasNext()) {
            return unchangedUntil(then, count - found.count(), unchecked, found.revision());
          }
          boolean isUnchanged = !found.hasPuts() && found.count() == count;
          return CompletableFuture.completedFuture(isUnchanged ? found.revision() : Revision.NONE);
        });
  }

  /** Divides the range, without the slots, so that a check of one part loads a bounded amount. */
  private List<KeyRange> divide(Collection<KeyValue> known) {
    Deque<KeyRange> left = new ArrayDeque<>(parts);
    List<KeyRange> divided = new ArrayList<>();
    long bytes = 0;
    for (KeyValue kv : known) {
      if (bytes >= MAX_CHECKED_BYTES) {
        while (!left.element().contains(kv.key())) {
          divided.add(left.remove());
        }
        KeyRange part = left.remove();
        KeyRanges.before(part, kv.key()).ifPresent(divided::add);
        left.push(new KeyRange(kv.key(), part.end()));
        bytes = 0;
      }
      bytes += RangeReader.size(kv);
    }
    divided.addAll(left);
    return divided;
  }
}
