package dev.rondo.etcd.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.integration.rig.ClientRounds;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.RangeResult;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchIterator;
import dev.rondo.etcd.testing.history.History;
import dev.rondo.etcd.testing.history.KeyState;
import dev.rondo.etcd.testing.history.Operation;
import dev.rondo.etcd.testing.history.Result;
import dev.rondo.etcd.testing.history.TxnCondition;
import dev.rondo.etcd.testing.history.TxnCondition.ConditionOperator;
import dev.rondo.etcd.testing.history.WatchedChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Random operations of many clients on one namespace, and the check of their results. */
final class RandomHistory {
  private static final int BATCH_KEYS = 128;
  private static final int STEPS_OF_A_KIND = 96;
  private static final int MOST_ROUNDS = 200; // to wait for all kinds of batches
  private static final List<WriteKind> KINDS = List.of(WriteKind.values());

  private enum WriteKind {
    PUT,
    CONDITIONAL_DELETE,
    CONDITIONAL_PUT,
    DELETE
  }

  private final KvClient reader;
  private final Revision start;
  private final History history;
  private final AtomicInteger counted;
  private final Random random;
  private final AtomicInteger steps = new AtomicInteger();
  private final Map<Long, WriteKind> kinds = new ConcurrentHashMap<>(); // by revision
  private final Set<WriteKind> batched = ConcurrentHashMap.newKeySet();

  /**
   * Begins a history with what the namespace of {@code reader} has now. Its calls must not fail.
   */
  RandomHistory(KvClient reader, Random random) {
    RangeResult all = reader.get(KeyRange.all());
    this.reader = reader;
    this.start = all.header().revision();
    this.history = History.from(start.value(), RecordedKv.entries(all.kvs()));
    this.counted = new AtomicInteger(Math.toIntExact(countedIn(reader)));
    this.random = random;
  }

  private static long countedIn(KvClient kv) {
    return kv.get("counted").map(KeyValue::version).orElse(0L);
  }

  RecordedKv recorded(KvClient kv) {
    return new RecordedKv(kv, history);
  }

  private static RandomOperations operations(Random own) {
    return new RandomOperations("client-" + Long.toHexString(own.nextLong()), own);
  }

  /** Returns the step of a client. It throws if its call fails. */
  Runnable plainClient(KvClient kv) {
    RandomOperations operations = operations(new Random(random.nextLong()));
    return () -> operations.learn(recorded(kv).call(operations.next()));
  }

  /** Returns the step of each client. Only a guard may fail a call. */
  List<Runnable> exactlyOnceClients(List<KvClient> kvs) {
    return IntStream.range(0, kvs.size())
        .mapToObj(i -> client(kvs.get(i), recorded(kvs.get((i + 1) % kvs.size()))))
        .toList();
  }

  private Runnable client(KvClient kv, RecordedKv neighbour) {
    Random own = new Random(random.nextLong());
    RandomOperations operations = operations(own);
    RecordedKv recorded = recorded(kv);
    RecordedKv guarded = recorded(kv.guardedBy(Compare.missing("key-0")));
    return () -> {
      switch (own.nextInt(10)) {
        case 0 -> operations.learn(recorded.transact(operations.readsAndWrites()));
        case 1 -> operations.learn(recorded.compareAndSet(operations.compareAndSet()));
        case 2 -> recorded.call(count());
        case 3, 4 -> {
          recorded.call(operations.put("key-0"));
          if (isRefused(guarded, operations.put("key-1"))) {
            neighbour.call(Operation.delete("key-0")); // now the guard holds for a late copy
          }
        }
        default -> operations.learn(recorded.call(operations.next()));
      }
    };
  }

  private static boolean isRefused(RecordedKv guarded, Operation write) {
    try {
      guarded.call(write);
      return false;
    } catch (EtcdException e) {
      if (e.code() != Code.GUARD_FAILED || e.outcome() != WriteOutcome.NOT_APPLIED) {
        throw e;
      }
      return true;
    }
  }

  /** Returns a put of a key that is never deleted. */
  private Operation count() {
    return Operation.put("counted", Integer.toString(counted.incrementAndGet()));
  }

  /** As {@link #plainClient}, but mostly gets, so that they fill batches. */
  Runnable readingClient(KvClient kv) {
    Random own = new Random(random.nextLong());
    Runnable other = plainClient(kv);
    return () -> {
      switch (own.nextInt(16)) {
        case 0 -> other.run();
        case 1 -> write(recorded(kv), "key-" + own.nextInt(BATCH_KEYS));
        default -> recorded(kv).call(Operation.get("key-" + own.nextInt(BATCH_KEYS)));
      }
    };
  }

  /** As {@link #plainClient}. All prefer the same kind of write at a time, so they fill batches. */
  Runnable batchingClient(KvClient kv) {
    Random own = new Random(random.nextLong());
    Runnable other = plainClient(kv);
    return () -> {
      if (own.nextInt(8) == 0) {
        other.run();
      } else {
        write(recorded(kv), "key-" + own.nextInt(BATCH_KEYS));
      }
    };
  }

  private void write(RecordedKv kv, String key) {
    int step = steps.getAndIncrement();
    WriteKind kind = KINDS.get(step / STEPS_OF_A_KIND % KINDS.size());
    Operation put = Operation.put(key, "step-" + step);
    var response =
        switch (kind) {
          case PUT -> kv.call(put);
          case DELETE -> kv.call(Operation.delete(key));
          case CONDITIONAL_PUT -> kv.compareAndSet(ifUnchanged(kv, key, put));
          case CONDITIONAL_DELETE -> kv.call(ifUnchanged(kv, key, Operation.delete(key)));
        };
    if (hasWritten(response.result()) && kinds.put(response.revision(), kind) != null) {
      batched.add(kind);
    }
  }

  private static Operation.Txn ifUnchanged(RecordedKv kv, String key, Operation write) {
    Operation get = Operation.get(key);
    long seen = kv.call(get).result().entries().mapToLong(KeyState::modRevision).sum();
    return new Operation.Txn(
        List.of(TxnCondition.modRevision(key, ConditionOperator.EQUAL, seen)),
        List.of(write),
        List.of(get));
  }

  private static boolean hasWritten(Result result) {
    if (result instanceof Result.Txn txn) {
      return hasWritten(txn.results().get(0));
    }
    return result instanceof Result.Put
        || (result instanceof Result.Delete delete && delete.deleted() > 0);
  }

  /** Waits until writes of each kind have shared a revision. */
  void awaitAllKindsOfBatches(ClientRounds load) {
    for (int i = 0; i < MOST_ROUNDS && batched.size() < KINDS.size(); i++) {
      load.awaitRounds(1);
    }
    assertThat(batched).containsAll(KINDS);
  }

  /**
   * Checks that nothing acknowledged is missing, and that nothing was applied twice or against its
   * outcome. Each revision in which a watch sees a change needs its own call, so a second effect is
   * found even if nobody has read it. The clients must have ended.
   */
  void check() {
    long end = finish();
    Set<Long> changed =
        changes(end).stream().map(WatchedChange::revision).collect(Collectors.toSet());
    LongStream.rangeClosed(start.next().value(), end)
        .filter(revision -> !changed.contains(revision))
        .forEach(history::changedOtherKeys);
    history.requireLinearizable();
    assertThat(countedIn(reader)).isEqualTo(counted.get());
  }

  /** Checks all responses, and all changes that a watch reports, if calls have shared revisions. */
  void checkBatched() {
    history.requireLinearizableBatched(changes(finish()));
  }

  /** Reads all keys, and returns the revision of a last write. */
  private long finish() {
    recorded(reader).call(RandomOperations.everything());
    return recorded(reader).call(count()).revision();
  }

  private List<WatchedChange> changes(long end) {
    List<WatchedChange> changes = new ArrayList<>();
    try (WatchIterator events =
        reader.watchIterator(KeyRange.all(), watch -> watch.startRevision(start.next()))) {
      while (changes.isEmpty() || changes.get(changes.size() - 1).revision() < end) {
        for (WatchEvent event : events.next(Disturbance.TIMEOUT).orElseThrow().events()) {
          if (event instanceof WatchEvent.Put put) {
            changes.add(WatchedChange.put(RecordedKv.entries(List.of(put.kv())).get(0)));
          } else if (event instanceof WatchEvent.Delete delete) {
            changes.add(WatchedChange.delete(delete.revision().value(), delete.key().utf8()));
          }
        }
      }
    }
    return changes;
  }
}
