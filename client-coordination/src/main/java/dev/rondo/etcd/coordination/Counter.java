package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.ResultLostException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.PutOptions;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A distributed counter: a number in etcd that several processes can change safely, for example to
 * generate unique IDs. A counter starts at 0, and is stored in decimal digits in a single key.
 * Thread-safe.
 *
 * <pre>{@code
 * Counter orders = coordination.counter("orders/last-id");
 * long id = orders.next(1_000);
 * }</pre>
 *
 * <p>A restore from a backup sets the counter back. An object that has seen a higher number then
 * fails with {@code DATA_LOSS} instead of repeating an ID, until the counter has been raised. A new
 * object cannot notice a restore, so keep one object for each counter.
 */
public final class Counter {
  private static final String OPERATION = "counter";

  /**
   * A requested addition that has not completed yet.
   *
   * @param isForIds whether the addition reserves IDs, which must never repeat
   */
  private record Addition(
      long change, boolean isForIds, ObservedCall observed, CompletableFuture<Long> sum) {}

  private final Recipes recipes;
  private final Bytes key;

  // Confined to the task loop. Additions run one at a time, because they would conflict with each
  // other.
  private final Queue<Addition> additions = new ArrayDeque<>();
  private final HighWaterMark mark;
  private @Nullable CounterState known; // the last known state; null if it has to be read
  private boolean isFresh; // known was read for the running addition

  private final ReservedIds reserved;

  Counter(Recipes recipes, String name) {
    Recipes.checkName(name);
    this.recipes = recipes;
    this.key = Bytes.utf8(name);
    this.mark = new HighWaterMark(recipes::storeEpoch);
    this.reserved = new ReservedIds(recipes.scheduler());
  }

  /** Reads the current value from etcd. Returns 0 if the counter's key does not exist. */
  public long get() {
    return recipes.kv().with(this::asStep).get(key).map(kv -> kv.value(Codec.int64())).orElse(0L);
  }

  /**
   * Atomically adds {@code change}, which may be negative, and returns the new value. Behind a
   * proxy that retries requests and that the client does not recognize, use the call setting {@code
   * exactlyOnce}.
   *
   * @throws EtcdException in the same cases as {@link KvClient#put(Bytes, Bytes)}, and with {@code
   *     DATA_LOSS} if a restore has set the counter back and the new value would repeat an earlier
   *     one. That check ends once this object has seen a negative addition.
   * @throws ArithmeticException if the new value would overflow a {@code long}; the counter is then
   *     unchanged
   */
  public long add(long change) {
    return add(change, /* isForIds= */ false);
  }

  private long add(long change, boolean isForIds) {
    ObservedCall observed = recipes.startObserved(OPERATION);
    return observed.endAfter(() -> recipes.await(sum(change, isForIds, observed), OPERATION));
  }

  /**
   * Adds {@code change} like {@link #add}, but without blocking. If you cancel the future or
   * complete it yourself, the addition is dropped, unless it has already been sent to etcd.
   */
  public CompletableFuture<Long> addAsync(long change) {
    ObservedCall observed = recipes.startObserved(OPERATION);
    Executor callbacks = observed.inContext(recipes.callbacks());
    var future =
        new OperationFuture<Long>(OPERATION, WriteOutcome.UNKNOWN, recipes.scheduler(), callbacks);
    var unused =
        future.step(sum(change, /* isForIds= */ false, observed)).whenComplete(future::end);
    return OperationFuture.observed(observed, () -> future);
  }

  private CompletableFuture<Long> sum(long change, boolean isForIds, ObservedCall observed) {
    Addition addition = new Addition(change, isForIds, observed, new CompletableFuture<>());
    recipes
        .tasks()
        .execute(
            () -> {
              additions.add(addition);
              if (additions.size() == 1) {
                makeNext();
              }
            });
    return addition.sum();
  }

  private void makeNext() {
    while (!additions.isEmpty() && additions.element().sum().isDone()) {
      additions.remove(); // its caller has given up
    }
    Addition addition = additions.peek();
    if (addition == null) {
      return;
    }
    AsyncKvClient kv = recipes.stepsOf(addition.observed()).with(this::asStep);
    if (known == null && mark.isSet()) {
      // Guessing that the key is missing would start the counter again if a restore has removed it.
      var unused =
          kv.get(key)
              .whenComplete(
                  (found, failure) -> {
                    if (failure == null) {
                      continueFrom(found.stream().toList());
                    } else {
                      finish(null, failure);
                    }
                  });
      return;
    }
    CounterState current = known == null ? CounterState.MISSING : known;
    long change = addition.change();
    long sum = current.number() + change;
    if ((sum < current.number()) != (change < 0)) {
      finish(
          null,
          new ArithmeticException(
              "the counter would overflow a long; add a smaller amount, or use a new counter"));
    } else if (mark.needsHistory(current, change, addition.isForIds())) {
      readHistory(kv, current);
    } else if (mark.allows(current, change, addition.isForIds())) {
      write(kv, current, sum);
    } else if (isFresh) {
      finish(null, goneBack());
    } else { // the counter may have been raised in the meantime
      known = null;
      makeNext();
    }
  }

  private void write(AsyncKvClient kv, CounterState current, long sum) {
    Bytes value = Codec.int64().encode(sum);
    // Keep the key's lease, if any. etcd rejects ignoreLease for a key that does not exist.
    Op put = current.isMissing() ? Op.put(key, value) : Op.put(key, value, PutOptions::ignoreLease);
    var unused =
        kv.txn(current.whenUnchanged(key).then(put).orElse(Op.get(key)))
            .whenComplete(
                (result, failure) -> {
                  if (failure instanceof ResultLostException lost && !lost.succeeded()) {
                    makeNext(); // nothing was added, so it is safe to retry
                  } else if (failure != null) {
                    finish(null, failure);
                  } else if (result.succeeded()) {
                    known = current.after(sum, result.header().revision());
                    mark.wrote(current, known);
                    finish(sum, null);
                  } else {
                    continueFrom(result.get(0).kvs());
                  }
                });
  }

  private void continueFrom(List<KeyValue> found) {
    try {
      known = CounterState.of(found);
      isFresh = true;
      mark.saw(known);
      makeNext();
    } catch (EtcdException e) { // the stored value is not a number
      finish(null, e);
    }
  }

  /** Finds out why the counter is lower than it has been, and continues with the addition. */
  private void readHistory(AsyncKvClient kv, CounterState current) {
    var unused =
        kv.get(KeyRange.key(key), get -> get.revision(mark.revision()))
            .whenComplete(
                (past, failure) -> {
                  Code code = failure instanceof EtcdException e ? e.code() : null;
                  if (failure == null) {
                    mark.historyRead(past.kvs(), current);
                  } else if (code == Code.FUTURE_REVISION) {
                    mark.historyLost();
                  } else if (code == Code.COMPACTED) {
                    mark.historyCompacted(current);
                  } else {
                    finish(null, failure);
                    return;
                  }
                  makeNext();
                });
  }

  private EtcdException goneBack() {
    return EtcdException.of(
        Code.DATA_LOSS,
        WriteOutcome.NOT_APPLIED,
        OPERATION,
        "the counter "
            + key.utf8()
            + " has gone back, probably because etcd was restored from a backup, and would repeat"
            + " its IDs. Set its key to a number above all IDs that are in use. If the counter was"
            + " lowered on purpose, get a new Counter object",
        null);
  }

  private void asStep(CallSettings.Builder call) {
    call.stepOf(OPERATION, recipes.kv().settings().timeout());
  }

  private void finish(@Nullable Long sum, @Nullable Throwable failure) {
    CompletableFuture<Long> finished = additions.remove().sum();
    isFresh = false;
    if (failure == null) {
      finished.complete(sum);
    } else {
      known = null;
      finished.completeExceptionally(failure);
    }
    makeNext();
  }

  /**
   * Adds 1 and returns the new value. Each call updates the counter in etcd.
   *
   * @throws EtcdException in the same cases as {@link KvClient#put(Bytes, Bytes)}, and with {@code
   *     DATA_LOSS} if the counter has gone back and a restore may be the cause
   */
  public long next() {
    return add(1, /* isForIds= */ true);
  }

  /**
   * Returns an ID that is unique across all processes that use this counter. To save requests, this
   * object reserves {@code block} IDs with one update, and then hands them out locally. IDs are
   * therefore not ordered across processes, and IDs that are still reserved when the process ends
   * are never used.
   *
   * <p>If no ID has been requested for 3 s, the rest of the block is discarded, so that processes
   * that start from one memory image (CRaC, SnapStart or a cloned VM) do not return the same IDs.
   * The following blocks then start small, and double in size up to {@code block}.
   *
   * @param block how many IDs to reserve at most when none are left; at least 1
   * @throws EtcdException in the same cases as {@link #next()}
   */
  public long next(int block) {
    if (block < 1) {
      throw new IllegalArgumentException(
          "block must be at least 1, but was " + block + "; it is the number of IDs to reserve");
    }
    return reserved.next(block, this::reserve);
  }

  /**
   * Reserves a block of IDs, and returns its last ID. Retrying after an unknown outcome is safe: if
   * the earlier call did reserve a block, that block is simply never used.
   */
  private long reserve(int block) {
    Backoff backoff = new Backoff(recipes.scheduler());
    while (true) {
      try {
        return add(block, /* isForIds= */ true);
      } catch (OutcomeUnknownException e) {
        if (!e.code().isTransient()) {
          throw e;
        }
        recipes.await(recipes.scheduler().pause(backoff.next()), OPERATION);
      }
    }
  }

  @Override
  public String toString() {
    return "Counter[name=" + key.utf8() + "]";
  }
}
