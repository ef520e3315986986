package dev.rondo.etcd.coordination;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.coordination.ForeignKeys.Finding;
import dev.rondo.etcd.coordination.mirror.QueueSource;
import dev.rondo.etcd.coordination.mirror.QueueSource.Contenders;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.GetOptions;
import dev.rondo.etcd.kv.RangeResult;
import dev.rondo.etcd.kv.ScanPage;
import dev.rondo.etcd.kv.SortOrder;
import dev.rondo.etcd.kv.SortTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the contenders of one queue in bounded memory, however many {@linkplain ForeignKeys foreign
 * keys} share the queue's prefix. Use one reader for one operation, and from one thread at a time.
 *
 * <p>The <em>first read</em> asks for a limited number of keys with their values, and normally
 * returns the whole queue. If it does not, this class reads the range page by page without values,
 * at the revision of the first read. A range is <em>crowded</em> if its foreign keys are too many
 * or too large to read with their values.
 */
final class QueueReader {
  /** The limit of the first read if the range was not crowded when it was last read. */
  private static final int UNCROWDED_LIMIT = 1000;

  /** The limit of the first read of an unknown range, whose values may be large. */
  private static final int UNKNOWN_LIMIT = 16;

  // A range whose foreign keys stay within both of these limits is not crowded.
  private static final int FEW_FOREIGN_KEYS = 16;
  private static final int FEW_FOREIGN_BYTES = 64 * 1024;

  /** The most keys in a sorted read, for which etcd loads the values of all these keys. */
  private static final int MAX_SORTED_KEYS = 400;

  private final Recipes recipes;
  private final QueueRole role;
  private final KeyRange range;
  private final Bytes id; // identifies the range within the connection
  private final ContenderCalls calls;
  private boolean hasOverflowed; // whether a response was too large

  /** Creates a reader for {@code range}, which is all or part of the queue of {@code role}. */
  QueueReader(Recipes recipes, QueueRole role, KeyRange range, ContenderCalls calls) {
    this.recipes = recipes;
    this.role = role;
    this.range = range;
    this.id = recipes.prefix().append(range.start());
    this.calls = calls;
  }

  /**
   * Reads all contenders on the calling thread.
   *
   * @param values how many of the oldest contenders must have their values
   */
  static Contenders read(Recipes recipes, QueueRole role, int values) {
    boolean isBackground = recipes.kv().settings().isBackground();
    QueueReader reader =
        over(recipes, role, recipes.background().with(call -> call.background(isBackground)));
    long start = recipes.scheduler().nanoTime();
    while (true) {
      try {
        return recipes.await(reader.readAll(values), role.operation(), WriteOutcome.NOT_APPLIED);
      } catch (EtcdException failure) {
        Duration timeout = recipes.kv().settings().timeout();
        if (!reader.shouldReadAgain(failure)
            || recipes.scheduler().since(start).compareTo(timeout) > 0) {
          throw failure;
        }
      }
    }
  }

  /** Returns a reader of the whole queue for which no caller is waiting. */
  static QueueReader inBackground(Recipes recipes, QueueRole role) {
    return over(recipes, role, recipes.backgroundWithLongTimeout());
  }

  private static QueueReader over(Recipes recipes, QueueRole role, AsyncKvClient kv) {
    return new QueueReader(recipes, role, role.keys(), new ContenderCalls(() -> kv, () -> false));
  }

  /** Returns what a mirror of the queue of {@code role} needs. */
  static QueueSource source(Recipes recipes, QueueRole role) {
    return new QueueSource(
        recipes.backgroundWithLongTimeout(),
        () -> inBackground(recipes, role).readAll(0),
        role::isContender);
  }

  /** Makes the first read, and {@linkplain #complete completes} it. */
  CompletableFuture<Contenders> readAll(int values) {
    return calls
        .get(range, this::limit)
        .thenCompose(
            first -> {
              Revision revision = first.header().revision();
              return complete(first, revision, values)
                  .thenApply(keys -> new Contenders(keys, revision));
            });
  }

  /** Returns whether the queue has a contender. Stops early if the first read shows one. */
  CompletableFuture<Boolean> findContender() {
    return calls
        .get(range, this::limit)
        .thenCompose(
            first ->
                first.more() && !role.queue(first.kvs()).isEmpty()
                    ? completedFuture(true)
                    : complete(first, first.header().revision(), 0)
                        .thenApply(contenders -> !contenders.isEmpty()));
  }

  /** Returns whether the range was crowded when this client last read it. */
  boolean isCrowded() {
    Finding finding = recipes.foreignKeys().of(id);
    return hasOverflowed || finding == Finding.MANY_KEYS || finding == Finding.LARGE_VALUES;
  }

  /** Returns whether this client has read the range before, and has found it not to be crowded. */
  boolean isUncrowded() {
    return !hasOverflowed && recipes.foreignKeys().of(id) == Finding.UNCROWDED;
  }

  /** Sets the limit of the first read. */
  void limit(GetOptions first) {
    long unknown = Math.min(UNCROWDED_LIMIT, Math.max(UNKNOWN_LIMIT, role.permits() + 1L));
    first.limit(isCrowded() ? 1 : isUncrowded() ? UNCROWDED_LIMIT : unknown);
  }

  /**
   * Returns whether a new first read can overcome {@code failure}. That is the case if the revision
   * of the pages is no longer available, or if a lower limit can make the response small enough.
   */
  boolean shouldReadAgain(@Nullable Throwable failure) {
    Code code = failure instanceof EtcdException known ? known.code() : Code.UNKNOWN;
    if (code == Code.RESPONSE_TOO_LARGE) {
      boolean isFirst = !hasOverflowed;
      hasOverflowed = true;
      return isFirst;
    }
    return code == Code.COMPACTED || code == Code.FUTURE_REVISION;
  }

  /**
   * Returns the contenders at {@code revision}, oldest first. Sends no request if the first read
   * has returned the whole range.
   *
   * @param values how many of the oldest contenders must have their values
   */
  CompletableFuture<List<KeyValue>> complete(RangeResult first, Revision revision, int values) {
    List<KeyValue> known = role.queue(first.kvs());
    boolean isLarge = valueBytes(first.kvs()) - valueBytes(known) > FEW_FOREIGN_BYTES;
    if (!first.more()) {
      report(first.kvs().size() - known.size(), isLarge);
      return completedFuture(known);
    }
    // The pages have no values, so they cannot disprove an earlier finding of large values.
    boolean mayBeLarge =
        isLarge || hasOverflowed || recipes.foreignKeys().of(id) == Finding.LARGE_VALUES;
    List<KeyValue> found = new ArrayList<>();
    return scan(range, revision, found)
        .thenCompose(
            allKeys -> {
              report(allKeys - found.size(), mayBeLarge);
              return addValues(role.queue(found), revision, values);
            });
  }

  /** Reads one key in the same way as the pages. The result is empty unless it is a contender's. */
  CompletableFuture<List<KeyValue>> readAsPage(Bytes key, Revision revision) {
    List<KeyValue> found = new ArrayList<>();
    return scan(KeyRange.key(key), revision, found).thenApply(count -> found);
  }

  private static long valueBytes(List<KeyValue> keys) {
    return keys.stream().mapToLong(kv -> kv.value().size()).sum();
  }

  private void report(long foreignKeys, boolean hasLargeValues) {
    Finding byCount = foreignKeys > FEW_FOREIGN_KEYS ? Finding.MANY_KEYS : Finding.UNCROWDED;
    recipes
        .foreignKeys()
        .record(id, foreignKeys > 0 && hasLargeValues ? Finding.LARGE_VALUES : byCount);
    if (foreignKeys > 0) {
      recipes.foreignKeys().warnOnce(role.operation(), recipes.fullRange(role));
    }
  }

  /**
   * Adds the contenders in {@code keys} to {@code queue}. Returns the number of all keys in that
   * range, including foreign keys.
   */
  private CompletableFuture<Long> scan(KeyRange keys, Revision revision, List<KeyValue> queue) {
    return calls
        .send(kv -> kv.scan(keys, scan -> scan.revision(revision).keysOnly()))
        .thenCompose(first -> addPages(first, queue, 0));
  }

  private CompletableFuture<Long> addPages(ScanPage page, List<KeyValue> queue, long keysRead) {
    long total = keysRead + page.kvs().size();
    return withLeases(page.kvs(), page.revision())
        .thenCompose(
            keys -> {
              queue.addAll(role.queue(keys));
              return page.isLast()
                  ? completedFuture(total)
                  : calls.send(kv -> page.next()).thenCompose(next -> addPages(next, queue, total));
            });
  }

  /**
   * Returns the possible contenders in a page with their leases, which distinguish a lock key from
   * a record such as {@code orders/17}. etcd 3.7 serves a keys-only read from its index, which has
   * no leases, unless the read is sorted by value. A sorted read makes etcd load its whole range
   * whatever the limit, so the page has to determine that range first.
   */
  private CompletableFuture<List<KeyValue>> withLeases(List<KeyValue> page, Revision revision) {
    List<KeyValue> possible = page.stream().filter(kv -> role.mayBeContender(kv.key())).toList();
    if (possible.isEmpty() || page.stream().anyMatch(kv -> !kv.lease().isNone())) {
      return completedFuture(possible);
    }
    if (page.size() > MAX_SORTED_KEYS) {
      return withLeases(page.subList(0, MAX_SORTED_KEYS), revision)
          .thenCompose(
              first ->
                  withLeases(page.subList(MAX_SORTED_KEYS, page.size()), revision)
                      .thenApply(rest -> Stream.concat(first.stream(), rest.stream()).toList()));
    }
    return calls
        .get(
            new KeyRange(possible.get(0).key(), afterLast(possible)),
            get -> get.revision(revision).keysOnly().sort(SortTarget.VALUE, SortOrder.ASCEND))
        .thenApply(RangeResult::kvs);
  }

  private static Bytes afterLast(List<KeyValue> keys) {
    return keys.get(keys.size() - 1).key().append(Bytes.of((byte) 0));
  }

  private CompletableFuture<List<KeyValue>> addValues(
      List<KeyValue> queue, Revision revision, int values) {
    if (Math.min(values, queue.size()) > 1 && isUncrowded()) {
      return calls
          .get(range, get -> get.revision(revision))
          .thenApply(whole -> role.queue(whole.kvs()));
    }
    List<KeyValue> all = new ArrayList<>(queue);
    CompletableFuture<List<KeyValue>> done = completedFuture(all);
    for (int i = 0; i < Math.min(values, all.size()); i++) {
      int index = i;
      done =
          done.thenCompose(
                  same ->
                      calls.get(KeyRange.key(all.get(index).key()), get -> get.revision(revision)))
              .thenApply(
                  found -> {
                    found.kvs().forEach(kv -> all.set(index, kv));
                    return all;
                  });
    }
    return done;
  }
}
