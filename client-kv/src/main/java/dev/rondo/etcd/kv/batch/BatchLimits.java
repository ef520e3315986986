package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.wire.KeyValue;
import dev.rondo.etcd.wire.ResponseOp;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * How large the batches of one connection may be. Servers do not report their limits, so these are
 * learned from refusals. Safe for use by many threads.
 */
final class BatchLimits {
  /** {@code etcdctl make-mirror} ends at a revision with more changes, whatever etcd allows. */
  static final int MAX_OPERATIONS = 128;

  /** Well below the 1.5 MiB that etcd takes by default, and the 1 MiB that many proxies take. */
  private static final int MAX_BYTES = 256 * 1024;

  private static final long RESPONSE_BYTES = 1024 * 1024;

  /** The size of values is unknown before they are read, so batches of gets begin small. */
  private static final int FIRST_GETS = 8;

  private static final int GETS_GROWTH = 4;

  /** Only a batch can show that more would fit. */
  private static final int MIN_GETS = 2;

  private final AtomicInteger operations;
  private final AtomicInteger bytes = new AtomicInteger(MAX_BYTES);
  private volatile int gets = FIRST_GETS;

  private BatchLimits(int maxTxnOps) {
    operations = new AtomicInteger(Math.min(MAX_OPERATIONS, maxTxnOps));
  }

  static BatchLimits of(Calls calls) {
    int maxTxnOps = calls.writeSettings().maxTxnOps();
    return calls.shared(BatchLimits.class, () -> new BatchLimits(maxTxnOps));
  }

  /** Returns how many operations the calls of one batch may have. */
  int operations(BatchKind kind) {
    int left = operations.get() - kind.reservedOperations();
    return kind.isRead() ? Math.min(left, gets) : left;
  }

  int bytes() {
    return bytes.get();
  }

  /** Halves the limit that a refused batch has exceeded, if any. */
  void refused(Code code, BatchKind kind, List<? extends KeyRequest<?>> batch) {
    if (code == Code.TOO_MANY_OPS) {
      int sent = kind.reservedOperations() + batch.stream().mapToInt(KeyRequest::operations).sum();
      operations.accumulateAndGet(sent / 2, Math::min);
    } else if (code == Code.REQUEST_TOO_LARGE) {
      bytes.accumulateAndGet(batch.stream().mapToInt(KeyRequest::bytes).sum() / 2, Math::min);
    }
  }

  /** Takes the values that a batch has read as a forecast of those that the next ones will read. */
  void read(TxnResponse response) {
    long received = 1;
    for (ResponseOp result : response.getResponsesList()) {
      for (KeyValue found : result.getResponseRange().getKvsList()) {
        received += found.getValue().size();
      }
    }
    long fitting = RESPONSE_BYTES * response.getResponsesCount() / received;
    int most = Math.min(MAX_OPERATIONS, gets * GETS_GROWTH);
    gets = (int) Math.max(MIN_GETS, Math.min(most, fitting));
  }

  /** Notes that a batch of gets has failed, perhaps because its values are too large together. */
  void notRead(Code code) {
    if (code == Code.DEADLINE_EXCEEDED || code == Code.RESPONSE_TOO_LARGE) {
      gets = MIN_GETS;
    }
  }
}
