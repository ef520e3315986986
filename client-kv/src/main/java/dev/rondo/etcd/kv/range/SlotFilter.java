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
  private final RangeReader reader;
  private final String operation;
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

  /**
   * Reads the next page. The page's keys and its count both exclude the slots, so a page may be
   * empty even if it is not the last one.
   *
   * @param rest the whole range for the first page, and otherwise the rest of the previous page
   * @param revision the revision to read at, or {@link Revision#NONE} for the newest
   * @param timeout the timeout for reading this page, which replaces the call timeout
   */
  public CompletableFuture<Page> read(
      KeyRange rest, Revision revision, PageSize size, Duration timeout) {
    Calls timed =
        reader.calls().with(reader.calls().settings().with(call -> call.timeout(timeout)));
    CompletableFuture<Page> page = reader.with(timed).read(rest, revision, size, false);
    KeyRange hole = slots;
    return hole == null
        ? page
        : Operations.thenCall(operation, page, read -> withoutSlots(read, hole));
  }

  private CompletableFuture<Page> withoutSlots(Page page, KeyRange hole) {
    KeyRange rest = page.rest();
    if (rest == null || !KeyRanges.overlap(rest, hole)) {
      return CompletableFuture.completedFuture(
          filter(page, rest, page.count() - page.kvs().size()));
    }
    List<KeyRange> left = KeyRanges.minus(rest, hole);
    if (left.isEmpty()) {
      return CompletableFuture.completedFuture(filter(page, null, 0));
    }
    if (left.size() == 1) {
      return Operations.map(
          operation,
          reader.count(left.get(0), page.revision()),
          remaining -> filter(page, left.get(0), remaining));
    }
    return Operations.map(
        operation,
        reader.count(hole, page.revision()),
        hidden -> filter(page, rest, page.count() - page.kvs().size() - hidden));
  }

  private Page filter(Page page, @Nullable KeyRange rest, long remaining) {
    List<KeyValue> kvs = keep(page.kvs(), KeyValue::key);
    return new Page(
        page.header(),
        page.revision(),
        kvs,
        kvs.size() + remaining,
        remaining == 0 ? null : rest,
        page.nextSize());
  }

  /**
   * Checks whether the range has changed since revision {@code then}. If it has not, returns the
   * revision at which it was checked. Otherwise returns {@link Revision#NONE}. The range counts as
   * unchanged if no key has a later mod revision and the number of keys is the same.
   *
   * @param count the number of keys at revision {@code then}
   */
  public CompletableFuture<Revision> unchangedUntil(Revision then, long count) {
    CompletableFuture<RangeReader.Changes> changes =
        reader.changesAfter(parts.get(0), then, Revision.NONE);
    if (parts.size() > 1) {
      changes =
          Operations.thenCall(
              operation,
              changes,
              first ->
                  Operations.map(
                      operation,
                      reader.changesAfter(parts.get(1), then, first.revision()),
                      first::plus));
    }
    return Operations.map(
        operation,
        changes,
        found -> !found.hasPuts() && found.count() == count ? found.revision() : Revision.NONE);
  }
}
