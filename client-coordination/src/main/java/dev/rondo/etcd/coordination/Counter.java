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
 * A number that processes share. It begins with 0, and its key has it in decimal digits. Safe for
 * use by many threads.
 *
 * <pre>{@code
 * Counter orders = coordination.counter("orders/last-id");
 * long id = orders.next(1_000);
 * }</pre>
 */
public final class Counter {
  private static final String OPERATION = "counter";

  /** A change that was not made yet. */
  private record Addition(long change, ObservedCall observed, CompletableFuture<Long> sum) {}

  /** The key as it was last seen. */
  private record Known(Revision revision, Bytes value, long number) {
    static final Known MISSING = new Known(Revision.NONE, Bytes.EMPTY, 0);

    /** The revision alone would not do: a store that was restored uses revisions again. */
    Txn whenUnchanged(Bytes key) {
      Compare sameRevision = Compare.modRevision(key).isEqualTo(revision);
      return equals(MISSING)
          ? Txn.when(sameRevision)
          : Txn.when(sameRevision, Compare.value(key).isEqualTo(value));
    }
  }

  private final Recipes recipes;
  private final Bytes key;

  // Used by the recipes' tasks only.
  private final Queue<Addition> additions = new ArrayDeque<>(); // one at a time: they conflict
  private Known known = Known.MISSING;

  private final ReentrantLock lock = new ReentrantLock();
  private long nextId; // of the reserved block; guarded by the lock
  private long endId; // guarded by the lock

  Counter(Recipes recipes, String name) {
    Recipes.checkName(name);
    this.recipes = recipes;
    this.key = Bytes.utf8(name);
  }

  /** Returns the current number. */
  public long get() {
    return recipes.kv().with(this::asStep).get(key).map(Counter::number).orElse(0L);
  }

  /**
   * Adds {@code change}, which may be negative, and returns the sum. Behind a proxy that retries
   * calls, it may be added twice unless the call settings say {@code exactlyOnce}.
   *
   * @throws EtcdException as {@link KvClient#put(Bytes, Bytes)} does
   * @throws ArithmeticException if the sum would overflow; nothing changes then
   */
  public long add(long change) {
    ObservedCall observed = recipes.startObserved(OPERATION);
    return observed.endAfter(() -> recipes.await(sum(change, observed), OPERATION));
  }

  /**
   * Does the same as {@link #add} without blocking. Cancelling or completing the future drops the
   * addition, unless it has been sent.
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
      finish(null, new ArithmeticException("the counter would overflow"));
      return;
    }
    Bytes value = Codec.int64().encode(sum);
    // etcd refuses to keep the lease of a key that does not exist.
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
                    makeNext(); // nothing was added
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
    } catch (EtcdException e) { // not a number
      finish(null, e);
    }
  }

  private void finish(@Nullable Long sum, @Nullable Throwable failure) {
    CompletableFuture<Long> finished = additions.remove().sum();
    if (failure == null) {
      finished.complete(sum);
    } else {
      known = Known.MISSING; // reads the number again
      finished.completeExceptionally(failure);
    }
    makeNext();
  }

  /** Adds one, and returns the sum. */
  public long next() {
    return add(1);
  }

  /**
   * Returns an id that no other call returns, in any process. To save calls, this object reserves
   * {@code block} ids at a time, so that ids are not in the order of the calls, and those that are
   * left when the process ends are never used. Copies of a process image share the ids that were
   * left when it was taken.
   *
   * @param block at least 1
   */
  public long next(int block) {
    if (block < 1) {
      throw new IllegalArgumentException("block must be at least 1, but was " + block);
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

  /** A block that was reserved by a call with an unknown outcome is never used. */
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
