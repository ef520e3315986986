package dev.rondo.etcd.integration.kv;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.KvClient;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Random operations of many threads on an empty namespace, and the check of their results. The
 * threads prefer the same kind of write at the same time, so that they fill batches.
 */
final class BatchedHistory {
  private static final int KEYS = 128;
  private static final int STEPS_OF_A_KIND = 96;
  private static final List<WriteKind> KINDS = List.of(WriteKind.values());

  private enum WriteKind {
    PUT,
    CONDITIONAL_DELETE,
    CONDITIONAL_PUT,
    DELETE
  }

  private final Revision start;
  private final History history;
  private final AtomicInteger steps = new AtomicInteger();
  private final Map<Long, WriteKind> kinds = new ConcurrentHashMap<>(); // by revision
  private final Map<WriteKind, Integer> joined = new ConcurrentHashMap<>();

  BatchedHistory(KvClient kv) {
    this.start = kv.get(KeyRange.all()).header().revision();
    this.history = History.from(start.value(), List.of());
  }

  /** Returns the step of one thread. It throws if a call fails. */
  Runnable caller(KvClient kv, Random random) {
    RecordedKv recorded = new RecordedKv(kv, history);
    var others = new RandomOperations("caller-" + Long.toHexString(random.nextLong()), random);
    return () -> {
      if (random.nextInt(8) == 0) {
        others.learn(recorded.call(others.next()));
      } else {
        write(recorded, "key-" + random.nextInt(KEYS));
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
      joined.merge(kind, 1, Integer::sum);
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

  /** Returns whether writes of each kind have shared a revision. */
  boolean hasAllKindsOfBatches() {
    return joined.size() == KINDS.size();
  }

  /** Checks all responses, and all changes that a watch reports. The threads must have ended. */
  void check(KvClient kv) {
    RecordedKv last = new RecordedKv(kv, history);
    last.call(RandomOperations.everything());
    long end = last.call(Operation.put("last", "1")).revision();
    history.requireLinearizableBatched(changes(kv, end));
  }

  private List<WatchedChange> changes(KvClient kv, long end) {
    List<WatchedChange> changes = new ArrayList<>();
    try (WatchIterator events =
        kv.watchIterator(KeyRange.all(), watch -> watch.startRevision(start.next()))) {
      while (changes.isEmpty() || changes.get(changes.size() - 1).revision() < end) {
        for (WatchEvent event : events.next(SurvivableFault.TIMEOUT).orElseThrow().events()) {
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

  @Override
  public String toString() {
    return steps + " writes, of which these joined the revision of another: " + joined;
  }
}
