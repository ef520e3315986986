package dev.rondo.etcd.testing.history;

import static dev.rondo.etcd.testing.history.TxnCondition.ConditionOperator.EQUAL;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A client that sends batches of writes and single operations in turn, some without a response. */
final class BatchedRounds {
  private static final int KEYS = 6;
  private static final List<SharingKind> KINDS = List.of(SharingKind.values());

  private final Random random;
  private final double trouble; // the share of requests and of callers without a response
  private final ModelServer server;
  private final AtomicInteger clock = new AtomicInteger();
  private final AtomicInteger values = new AtomicInteger();
  private final History history = new History(Baseline.EMPTY, clock::incrementAndGet);
  private final Workload workload;

  BatchedRounds(long seed, int rounds, double trouble, @Nullable Bug bug) {
    this.random = new Random(seed);
    this.trouble = trouble;
    this.server = new ModelServer(bug);
    this.workload = new Workload(random, KEYS, values);
    for (int i = 0; i < rounds; i++) {
      sendBatch();
      sendAlone(workload.next());
      sendAlone(Workload.everything());
    }
  }

  History history() {
    return history;
  }

  ModelServer server() {
    return server;
  }

  private void sendAlone(Operation operation) {
    var call = history.begin(operation);
    if (!isLost(operation)) {
      var response = server.answer(operation);
      workload.learn(response);
      call.answered(response);
    }
  }

  private void sendBatch() {
    var kind = KINDS.get(random.nextInt(KINDS.size()));
    var writes = new ArrayList<Operation>();
    for (int key = random.nextInt(3); key < KEYS; key += 1 + random.nextInt(2)) {
      writes.add(write(kind, String.format(Locale.ROOT, "k%04d", key)));
    }
    var calls = writes.stream().map(history::begin).toList();
    var batch = new Operation.Txn(List.of(), writes, List.of());
    if (isLost(batch)) {
      return;
    }
    var response = server.answer(batch);
    var results = ((Result.Txn) response.result()).results();
    for (int i = 0; i < calls.size(); i++) {
      if (random.nextDouble() >= trouble) { // or else its caller has given up
        calls.get(i).answered(new OperationResponse(response.revision(), results.get(i)));
      }
    }
  }

  private boolean isLost(Operation request) {
    boolean isLost = random.nextDouble() < trouble;
    if (isLost && random.nextBoolean()) {
      server.answerUnheard(request);
    }
    return isLost;
  }

  private Operation write(SharingKind kind, String key) {
    return switch (kind) {
      case PUT -> Operation.put(key, "v" + values.incrementAndGet());
      case DELETE -> Operation.delete(key);
      case CONDITIONAL_PUT -> atVersion(key, 0, write(SharingKind.PUT, key));
      case CONDITIONAL_DELETE -> atVersion(key, 1, write(SharingKind.DELETE, key));
    };
  }

  private static Operation atVersion(String key, long version, Operation write) {
    return new Operation.Txn(
        List.of(TxnCondition.version(key, EQUAL, version)), List.of(write), List.of());
  }
}
