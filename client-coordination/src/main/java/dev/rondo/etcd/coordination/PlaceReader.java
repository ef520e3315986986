package dev.rondo.etcd.coordination;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.CompletionExceptions;
import dev.rondo.etcd.kv.GetOptions;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.RangeResult;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Reads the {@link QueuePlace} of one contender. Confined to the task loop ({@link Recipes#tasks}).
 *
 * <p>Every read includes the contender's own key, and fails if that key is not recognized as a
 * contender's. If a server left out keys or leases, the queue would otherwise look empty, and every
 * contender would take the lock.
 */
final class PlaceReader {
  /**
   * Limits how many older keys one transaction reads by name. etcd normally allows 128 operations.
   */
  private static final int MAX_KEYS_BY_NAME = 64;

  private final Recipes recipes;
  private final QueueKey own;
  private final QueueRole role;
  private final ContenderCalls calls;
  private final QueueReader queue;
  private List<KeyValue> ahead = List.of(); // the older keys at the first read
  private long readersAhead = Long.MAX_VALUE; // an estimate; used only for a read lock
  private int maxKeysByName = MAX_KEYS_BY_NAME;

  PlaceReader(Recipes recipes, QueueKey own, ContenderCalls calls) {
    this.recipes = recipes;
    this.own = own;
    this.role = own.role();
    this.calls = calls;
    this.queue = new QueueReader(recipes, role, role.rivals(), calls);
  }

  /** Returns a reader that knows as much as this one, and sends its requests with {@code other}. */
  PlaceReader with(ContenderCalls other) {
    PlaceReader copy = new PlaceReader(recipes, own, other);
    copy.ahead = ahead;
    copy.readersAhead = readersAhead;
    copy.maxKeysByName = maxKeysByName;
    return copy;
  }

  QueueReader queue() {
    return queue;
  }

  /** Returns the reads that follow the put of the contender's key in one transaction. */
  List<Op> readsAfterPut() {
    return withReadersReads(Op.get(role.rivals(), queue::limit));
  }

  /** The range of a reader's rivals has neither its own key nor those of the other readers. */
  private List<Op> withReadersReads(Op rivals) {
    return role.isReader()
        ? List.of(rivals, Op.get(own.key()), Op.get(role.readers(), GetOptions::countOnly))
        : List.of(rivals);
  }

  /** Returns the place that a transaction of a put and the {@link #readsAfterPut} has found. */
  CompletableFuture<QueuePlace> afterPut(TxnResult result) {
    return complete(result).exceptionallyCompose(this::readAgain);
  }

  /**
   * Reads the queue. No contender can get ahead later, so in a crowded range it is enough to read
   * the keys that were ahead before.
   *
   * @return a future that fails with {@code LEASE_NOT_FOUND} if the contender's key is gone
   */
  CompletableFuture<QueuePlace> read() {
    boolean isByName = queue.isCrowded() && !ahead.isEmpty() && ahead.size() <= maxKeysByName;
    return (isByName ? readByName(ahead) : readRange()).exceptionallyCompose(this::readAgain);
  }

  /** Reads only the contender's own key, because all older keys are known to be gone. */
  CompletableFuture<QueuePlace> readOwnKey() {
    return readByName(List.of());
  }

  private CompletableFuture<QueuePlace> readAgain(Throwable thrown) {
    Throwable failure = CompletionExceptions.unwrapped(thrown);
    if (failure instanceof EtcdException known
        && known.code() == Code.TOO_MANY_OPS
        && maxKeysByName > 0) {
      maxKeysByName = 0;
      return read();
    }
    return queue.shouldReadAgain(failure) ? read() : failedFuture(failure);
  }

  private CompletableFuture<QueuePlace> readByName(List<KeyValue> keys) {
    return readAfterOwnKey(keys.stream().map(older -> Op.get(older.key())).toList())
        .thenApply(
            result -> {
              List<KeyValue> found = new ArrayList<>();
              for (int i = 0; i <= keys.size(); i++) {
                found.addAll(result.get(i).kvs());
              }
              return place(role.queue(found), result.header().revision());
            });
  }

  private CompletableFuture<QueuePlace> readRange() {
    // With a revision filter, etcd loads the whole range whatever the limit.
    Revision newest = queue.isUncrowded() ? own.created() : Revision.NONE;
    Op rivals = Op.get(role.rivals(), get -> queue.limit(get.maxCreateRevision(newest)));
    return readAfterOwnKey(withReadersReads(rivals)).thenCompose(this::complete);
  }

  private CompletableFuture<TxnResult> readAfterOwnKey(List<Op> reads) {
    Txn txn =
        Txn.of(Stream.concat(Stream.of(Op.get(own.key())), reads.stream()).toArray(Op[]::new));
    return calls
        .send(kv -> kv.txn(txn))
        .thenApply(
            result -> {
              if (!own.isIn(result.get(0))) {
                throw keyDeleted();
              }
              return result;
            });
  }

  /**
   * Reads what the first read has left out, if anything.
   *
   * @param result has the results of {@link #withReadersReads} from index 1 on
   */
  private CompletableFuture<QueuePlace> complete(TxnResult result) {
    RangeResult first = result.get(1);
    Revision revision = result.header().revision();
    CompletableFuture<List<KeyValue>> rivals =
        queue.complete(first, revision, role.permits() > 1 ? 1 : 0);
    if (!role.isReader()) {
      return rivals.thenApply(found -> place(found, revision));
    }
    readersAhead = Math.min(readersAhead, Math.max(0, result.get(3).count() - 1));
    return rivals.thenCompose(
        writers ->
            (first.more()
                    ? queue.readAsPage(own.key(), revision)
                    : completedFuture(result.get(2).kvs()))
                .thenApply(
                    itself ->
                        place(
                            Stream.concat(writers.stream(), itself.stream()).toList(), revision)));
  }

  private QueuePlace place(List<KeyValue> contenders, Revision revision) {
    if (contenders.stream().noneMatch(own.identity()::matches)) {
      throw ownKeyMissing();
    }
    List<KeyValue> older =
        contenders.stream().filter(kv -> kv.createRevision().compareTo(own.created()) < 0).toList();
    if (ahead.isEmpty()) {
      ahead = older; // never shortened, because a restore can bring keys back
    }
    long waiters = role.waiters(older) + (role.isReader() ? readersAhead : 0);
    return new QueuePlace(older, waiters + 1, revision);
  }

  /** Returns the failure for a list of the queue that lacks a key which is known to exist. */
  EtcdException ownKeyMissing() {
    return EtcdException.of(
        Code.MALFORMED_RESPONSE,
        WriteOutcome.NOT_APPLIED,
        role.operation(),
        "the server has listed the queue without this attempt's key or its lease, so other"
            + " contenders may be missing too. Check whether the server or a proxy changes the"
            + " results of range requests",
        null);
  }

  private EtcdException keyDeleted() {
    return EtcdException.of(
        Code.LEASE_NOT_FOUND,
        WriteOutcome.NOT_APPLIED,
        role.operation(),
        "this attempt's key is no longer in the queue, because somebody deleted the key or the"
            + " session's lease has ended. Try again",
        null);
  }
}
