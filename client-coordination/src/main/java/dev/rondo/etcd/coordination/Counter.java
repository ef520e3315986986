package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.api.ResultLostException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.observed.ObservedCall;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.PutOptions;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TxnResult;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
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
 */
public final class Counter {
  private static final String OPERATION = "counter";

  /** A requested addition that has not completed yet. */
  private record Addition(long change, ObservedCall observed, CompletableFuture<Long> sum) {}

  /** The last known state of the counter's key. */
  private record Known(Revision revision, Bytes value, long number) {
    static final Known MISSING = new Known(Revision.NONE, Bytes.EMPTY, 0);

    /**
     * Starts a transaction that succeeds only if the key is still in this state. It compares the
     * value as well as the revision, because etcd reuses revisions after a restore from a backup.
     */
    Txn whenUnchanged(Bytes key) {
      Compare sameRevision = Compare.modRevision(key).isEqualTo(revision);
      return equals(MISSING)
          ? Txn.when(sameRevision)
          : Txn.when(sameRevision, Compare.value(key).isEqualTo(value));
    }
  }

  private final Recipes recipes;
  private final Bytes key;

  // Confined to the task loop. Additions run one at a time, because they would conflict with each
  // other.
  private final Queue<Addition> additions = new ArrayDeque<>();
  private Known known = Known.MISSING;

  private final ReentrantLock lock = new ReentrantLock();
  private long nextId; // next unused ID of the reserved block; guarded by lock
  private long endId; // exclusive end of the reserved block; guarded by lock

  Counter(Recipes recipes, String name) {
    Recipes.checkName(name);
    this.recipes = recipes;
    this.key = Bytes.utf8(name);
  }

  /** Reads the current value from etcd. Returns 0 if the counter's key does not exist. */
  public long get() {
    return recipes.kv().with(this::asStep).get(key).map(Counter::number).orElse(0L);
  }

  /**
   * Atomically adds {@code change}, which may be negative, and returns the new value. A proxy that
   * retries requests can cause the addition to be applied twice, unless the call setting {@code
   * exactlyOnce} is enabled.
   *
   * @throws EtcdException in the same cases as {@link KvClient#put(Bytes, Bytes)}
   * @throws ArithmeticException if the new value would overflow a {@code long}; the counter is then
   *     unchanged
   */
  public long add(long change) {
    ObservedCall observed = recipes.startObserved(OPERATION);
    return observed.endAfter(() -> recipes.await(sum(change, observed), OPERATION));
  }

  /**
   * Adds {@code change} like {@link #add}, but without blocking. If you cancel the future or
   * complete it yourself, the addition is dropped, unless it has already been sent to etcd.
   */
  public CompletableFuture<Long> addAsync(long change) {
    ObservedCall observed = recipes.startObserved(OPERATION);
    return new Delivery<>(observed, sum(change, observed), Function.identity(), sum -> {})
        .start(recipes.callbacks());
  }

  private CompletableFuture<Long> sum(long change, ObservedCall observed) {
    Addition addition = new Addition(change, observed, new CompletableFuture<>());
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
    long sum = known.number() + addition.change();
    if ((sum < known.number()) != (addition.change() < 0)) {
      finish(
          null,
          new ArithmeticException(
              "the counter would overflow a long; add a smaller amount, or use a new counter"));
      return;
    }
    Bytes value = Codec.int64().encode(sum);
    // Keep the key's lease, if any. etcd rejects ignoreLease for a key that does not exist.
    Op put =
        known.equals(Known.MISSING)
            ? Op.put(key, value)
            : Op.put(key, value, PutOptions::ignoreLease);
    var unused =
        recipes
            .stepsOf(addition.observed())
            .with(this::asStep)
            .txn(known.whenUnchanged(key).then(put).orElse(Op.get(key)))
            .whenComplete(
                (result, failure) -> {
                  if (failure instanceof ResultLostException lost && !lost.succeeded()) {
                    makeNext(); // nothing was added, so it is safe to retry
                  } else if (failure != null) {
                    finish(null, failure);
                  } else {
                    made(result, value, sum);
                  }
                });
  }

  private void asStep(CallSettings.Builder call) {
    call.stepOf(OPERATION, recipes.kv().settings().timeout());
  }

  private void made(TxnResult result, Bytes value, long sum) {
    if (result.succeeded()) {
      known = new Known(result.header().revision(), value, sum);
      finish(sum, null);
      return;
    }
    try {
      known =
          result.get(0).kvs().stream()
              .map(kv -> new Known(kv.modRevision(), kv.value(), number(kv)))
              .findAny()
              .orElse(Known.MISSING);
      makeNext();
    } catch (EtcdException e) { // the stored value is not a number
      finish(null, e);
    }
  }

  private void finish(@Nullable Long sum, @Nullable Throwable failure) {
    CompletableFuture<Long> finished = additions.remove().sum();
    if (failure == null) {
      finished.complete(sum);
    } else {
      known = Known.MISSING; // makes the next addition read the value again
      finished.completeExceptionally(failure);
    }
    makeNext();
  }

  /** Adds 1 and returns the new value. Each call updates the counter in etcd; see {@link #add}. */
  public long next() {
    return add(1);
  }

  /**
   * Returns an ID that is unique across all processes that use this counter. To save requests, this
   * object reserves {@code block} IDs with one update, and then hands them out locally. IDs are
   * therefore not ordered across processes, and IDs that are still reserved when the process ends
   * are never used.
   *
   * <p>Processes that start from one memory image (CRaC, SnapStart or a cloned VM) all return the
   * IDs that were still reserved when the image was taken.
   *
   * @param block how many IDs to reserve when none are left; at least 1
   */
  public long next(int block) {
    if (block < 1) {
      throw new IllegalArgumentException(
          "block must be at least 1, but was " + block + "; it is the number of IDs to reserve");
    }
    lock.lock();
    try {
      if (nextId == endId) {
        endId = reserve(block) + 1;
        nextId = endId - block;
      }
      return nextId++;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Reserves a block of IDs, and returns its last ID. Retrying after an unknown outcome is safe: if
   * the earlier call did reserve a block, that block is simply never used.
   */
  private long reserve(int block) {
    Backoff backoff = new Backoff(recipes.scheduler());
    while (true) {
      try {
        return add(block);
      } catch (OutcomeUnknownException e) {
        if (!e.code().isTransient()) {
          throw e;
        }
        CompletableFuture<Void> pause = new CompletableFuture<>();
        recipes.scheduler().afterOrAtClose(backoff.next(), () -> pause.complete(null));
        recipes.await(pause, OPERATION);
      }
    }
  }

  private static long number(KeyValue kv) {
    return kv.value(Codec.int64());
  }

  @Override
  public String toString() {
    return "Counter[name=" + key.utf8() + "]";
  }
}
