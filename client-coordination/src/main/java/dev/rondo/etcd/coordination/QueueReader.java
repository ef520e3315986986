package dev.rondo.etcd.coordination;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.coordination.shared.ForeignKeys;
import dev.rondo.etcd.kv.GetOptions;
import dev.rondo.etcd.kv.RangeResult;
import dev.rondo.etcd.kv.SortOrder;
import dev.rondo.etcd.kv.SortTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the contenders of one queue in bounded memory, however many {@linkplain ForeignKeys foreign
 * keys} share the queue's prefix. Immutable.
 *
 * <p>The <em>first read</em> asks for a limited number of keys with their values, and normally
 * returns the whole queue. If it does not, this class reads the range page by page without values,
 * at the revision of the first read.
 */
final class QueueReader {
  /** The limit of the first read if the range had no foreign keys when it was last read. */
  private static final int CLEAN_LIMIT = 1000;

  /** The limit of the first read of an unknown range, whose values may be large. */
  private static final int UNKNOWN_LIMIT = 16;

  private static final int PAGE_KEYS = 4096;

  /** The contenders at one revision, oldest first. */
  record Contenders(List<KeyValue> keys, Revision revision) {}

  private final Recipes recipes;
  private final QueueRole role;
  private final KeyRange range;
  private final Bytes id; // identifies the range within the connection
  private final BiFunction<KeyRange, Consumer<GetOptions>, CompletableFuture<RangeResult>> reads;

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
    while (true) {
      try {
        RangeResult first = recipes.kv().get(role.keys(), reader::limit);
        Revision revision = first.header().revision();
        return new Contenders(reader.complete(first, revision, values).join(), revision);
      } catch (EtcdException | CompletionException e) {
        Throwable failure = unwrapped(e);
        if (!reader.shouldReadAgain(failure)) {
          throw failure instanceof RuntimeException known ? known : e;
        }
      }
    }
  }

  static Throwable unwrapped(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  /** Returns whether the range had foreign keys when this client last read it. */
  boolean hasForeignKeys() {
    return recipes.foreignKeys().of(id) == ForeignKeys.Finding.PRESENT;
  }

  /** Returns whether the range had no foreign keys when this client last read it. */
  boolean isClean() {
    return recipes.foreignKeys().of(id) == ForeignKeys.Finding.ABSENT;
  }

  /** Sets the limit of the first read. */
  void limit(GetOptions first) {
    int unknown = Math.min(CLEAN_LIMIT, Math.max(UNKNOWN_LIMIT, role.permits()));
    first.limit(hasForeignKeys() ? 1 : isClean() ? CLEAN_LIMIT : unknown);
  }

  /**
   * Returns whether a new first read can overcome {@code failure}. That is the case if the revision
   * of the pages is no longer available, or if a lower limit can make the response small enough.
   */
  boolean shouldReadAgain(@Nullable Throwable failure) {
    Code code = failure instanceof EtcdException known ? known.code() : Code.UNKNOWN;
    if (code == Code.RESPONSE_TOO_LARGE && !hasForeignKeys()) {
      recipes.foreignKeys().record(id, true);
      return true;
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
    if (!first.more()) {
      return completedFuture(found(role.queue(first.kvs()), first.kvs().size()));
    }
    return readPages(range, revision, new ArrayList<>(), 0)
        .thenCompose(queue -> addValues(queue, revision, values));
  }

  private List<KeyValue> found(List<KeyValue> queue, int allKeys) {
    boolean hasForeignKeys = queue.size() < allKeys;
    recipes.foreignKeys().record(id, hasForeignKeys);
    if (hasForeignKeys) {
      recipes.foreignKeys().warnOnce(role.operation(), recipes.fullRange(role));
    }
    return queue;
  }

  private CompletableFuture<List<KeyValue>> readPages(
      KeyRange rest, Revision revision, List<KeyValue> queue, int keysRead) {
    return reads
        .apply(rest, get -> get.revision(revision).keysOnly().limit(PAGE_KEYS))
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
                              : completedFuture(found(role.queue(queue), total));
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
