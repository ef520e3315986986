package dev.rondo.etcd.coordination;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.coordination.mirror.QueueSource;
import dev.rondo.etcd.coordination.mirror.QueueSource.Contenders;
import dev.rondo.etcd.coordination.shared.CompletionExceptions;
import dev.rondo.etcd.coordination.shared.ForeignKeys;
import dev.rondo.etcd.coordination.shared.ForeignKeys.Finding;
import dev.rondo.etcd.kv.GetOptions;
import dev.rondo.etcd.kv.RangeResult;
import dev.rondo.etcd.kv.SortOrder;
import dev.rondo.etcd.kv.SortTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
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

  private static final int PAGE_KEYS = 4096;

  /**
   * How often a reader asks for less after a response was too large. The last pages have 8 keys.
   */
  private static final int MAX_OVERFLOWS = 4;

  private final Recipes recipes;
  private final QueueRole role;
  private final KeyRange range;
  private final Bytes id; // identifies the range within the connection
  private final BiFunction<KeyRange, Consumer<GetOptions>, CompletableFuture<RangeResult>> reads;
  private int overflows; // responses that were too large

  /**
   * Creates a reader for {@code range}, which is all or part of the queue of {@code role}.
   *
   * @param reads sends one read to etcd
   */
  QueueReader(
      Recipes recipes,
      QueueRole role,
      KeyRange range,
      BiFunction<KeyRange, Consumer<GetOptions>, CompletableFuture<RangeResult>> reads) {
    this.recipes = recipes;
    this.role = role;
    this.range = range;
    this.id = recipes.prefix().append(range.start());
    this.reads = reads;
  }

  /**
   * Reads all contenders on the calling thread.
   *
   * @param values how many of the oldest contenders must have their values
   */
  static Contenders read(Recipes recipes, QueueRole role, int values) {
    var reader =
        new QueueReader(
            recipes,
            role,
            role.keys(),
            (keys, options) -> completedFuture(recipes.kv().get(keys, options)));
    long start = recipes.scheduler().nanoTime();
    while (true) {
      try {
        return reader.readAll(values).join();
      } catch (EtcdException | CompletionException e) {
        Throwable failure = CompletionExceptions.unwrapped(e);
        Duration timeout = recipes.kv().settings().timeout();
        if (!reader.shouldReadAgain(failure)
            || recipes.scheduler().since(start).compareTo(timeout) > 0) {
          throw failure instanceof RuntimeException known ? known : e;
        }
      }
    }
  }

  /** Returns a reader of the whole queue for which no caller is waiting. */
  static QueueReader inBackground(Recipes recipes, QueueRole role) {
    return new QueueReader(recipes, role, role.keys(), recipes.backgroundWithLongTimeout()::get);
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
    return reads
        .apply(range, this::limit)
        .thenCompose(
            first -> {
              Revision revision = first.header().revision();
              return complete(first, revision, values)
                  .thenApply(keys -> new Contenders(keys, revision));
            });
  }

  /** Returns whether the range was crowded when this client last read it. */
  boolean isCrowded() {
    Finding finding = recipes.foreignKeys().of(id);
    return overflows > 0 || finding == Finding.MANY_KEYS || finding == Finding.LARGE_VALUES;
  }

  /** Returns whether this client has read the range before, and has found it not to be crowded. */
  boolean isUncrowded() {
    return overflows == 0 && recipes.foreignKeys().of(id) == Finding.UNCROWDED;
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
      return ++overflows <= MAX_OVERFLOWS;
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
        isLarge || overflows > 0 || recipes.foreignKeys().of(id) == Finding.LARGE_VALUES;
    List<KeyValue> found = new ArrayList<>();
    return readPages(range, revision, found, 0)
        .thenCompose(
            allKeys -> {
              report(allKeys - found.size(), mayBeLarge);
              return addValues(role.queue(found), revision, values);
            });
  }

  /** Reads one key in the same way as the pages. The result is empty unless it is a contender's. */
  CompletableFuture<List<KeyValue>> readAsPage(Bytes key, Revision revision) {
    List<KeyValue> found = new ArrayList<>();
    return readPages(KeyRange.key(key), revision, found, 0).thenApply(count -> found);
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
   * Adds the contenders in {@code rest} to {@code queue}. Returns {@code keysRead} plus the number
   * of keys in {@code rest}, including foreign keys.
   */
  private CompletableFuture<Integer> readPages(
      KeyRange rest, Revision revision, List<KeyValue> queue, int keysRead) {
    // The first overflow is normally that of the first read. Each further one shrinks the pages.
    int pageKeys = PAGE_KEYS >> (3 * Math.max(0, overflows - 1));
    return reads
        .apply(rest, get -> get.revision(revision).keysOnly().limit(pageKeys))
        .thenCompose(
            page ->
                withLeases(page.kvs(), revision)
                    .thenCompose(
                        keys -> {
                          queue.addAll(role.queue(keys));
                          int total = keysRead + page.kvs().size();
                          return page.more()
                              ? readPages(
                                  new KeyRange(afterLast(page.kvs()), rest.end()),
                                  revision,
                                  queue,
                                  total)
                              : completedFuture(total);
                        }));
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
    return reads
        .apply(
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
      return reads
          .apply(range, get -> get.revision(revision))
          .thenApply(whole -> role.queue(whole.kvs()));
    }
    List<KeyValue> all = new ArrayList<>(queue);
    CompletableFuture<List<KeyValue>> done = completedFuture(all);
    for (int i = 0; i < Math.min(values, all.size()); i++) {
      int index = i;
      done =
          done.thenCompose(
                  same ->
                      reads.apply(
                          KeyRange.key(all.get(index).key()), get -> get.revision(revision)))
              .thenApply(
                  found -> {
                    found.kvs().forEach(kv -> all.set(index, kv));
                    return all;
                  });
    }
    return done;
  }
}
