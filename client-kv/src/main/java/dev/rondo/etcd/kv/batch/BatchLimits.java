package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.wire.KeyValue;
import dev.rondo.etcd.wire.ResponseOp;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The size limits for the batches of one connection. Servers do not report their own limits, so
 * this class lowers its limits when a server rejects a batch as too large. It also adapts the
 * number of gets in a batch to the size of the values. Thread-safe.
 */
final class BatchLimits {
  /**
   * The maximum number of operations in a batch, even if etcd allows more. All writes in a batch
   * share a revision, and {@code etcdctl make-mirror} fails at a revision with more changes than
   * this.
   */
  static final int MAX_OPERATIONS = 128;

  /**
   * The maximum request size of a batch. It is well below etcd's default limit of 1.5 MiB, and
   * below the 1 MiB that many proxies accept.
   */
  private static final int MAX_BYTES = 256 * 1024;

  /** The target for the total size of the values that one batch of gets returns. */
  private static final long RESPONSE_BYTES = 1024 * 1024;

  /**
   * The initial limit on the number of gets in a batch. It is small because the size of the values
   * is unknown until they have been read.
   */
  private static final int FIRST_GETS = 8;

  /** The maximum factor by which the limit on gets grows after each successful batch. */
  private static final int GETS_GROWTH = 4;

  /**
   * The lowest value of the limit on gets. Only the response to a real batch can raise the limit,
   * so a limit of 1 would never grow again.
   */
  private static final int MIN_GETS = 2;

  /**
   * How long concurrent gets are not batched after a batch of gets has been rejected. The cause
   * usually lasts: kine rejects every batch, and an application may keep reading a forbidden key.
   */
  private static final long SUSPENSION_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Scheduler scheduler;
  private final AtomicInteger operations;
  private final AtomicInteger bytes = new AtomicInteger(MAX_BYTES);
  private volatile int gets = FIRST_GETS;
  private volatile long getsSuspendedUntil;

  private BatchLimits(Scheduler scheduler, int maxTxnOps) {
    this.scheduler = scheduler;
    getsSuspendedUntil = scheduler.nanoTime();
    operations = new AtomicInteger(Math.min(MAX_OPERATIONS, maxTxnOps));
  }

  static BatchLimits of(Calls calls) {
    int maxTxnOps = calls.writeSettings().maxTxnOps();
    return calls.shared(BatchLimits.class, () -> new BatchLimits(calls.scheduler(), maxTxnOps));
  }

  /** Returns the maximum number of operations that the calls in one batch may have in total. */
  int operations(BatchKind kind) {
    int left = operations.get() - kind.reservedOperations();
    return kind.isRead() ? Math.min(left, gets) : left;
  }

  int bytes() {
    return bytes.get();
  }

  /** Returns whether a batch of gets has been rejected recently. */
  boolean areGetsSuspended() {
    return getsSuspendedUntil - scheduler.nanoTime() > 0;
  }

  /**
   * Called when a batch has been rejected. If it had too many operations or bytes, lowers the
   * corresponding limit to half the size of that batch.
   */
  void refused(Code code, BatchKind kind, List<? extends KeyRequest<?>> batch) {
    if (kind.isRead()) {
      getsSuspendedUntil = scheduler.nanoTime() + SUSPENSION_NANOS;
    }
    if (code == Code.TOO_MANY_OPS) {
      int sent = kind.reservedOperations() + batch.stream().mapToInt(KeyRequest::operations).sum();
      operations.accumulateAndGet(sent / 2, Math::min);
    } else if (code == Code.REQUEST_TOO_LARGE) {
      bytes.accumulateAndGet(batch.stream().mapToInt(KeyRequest::bytes).sum() / 2, Math::min);
    }
  }

  /**
   * Adjusts the limit on gets after a successful batch, assuming that later gets will return values
   * of a similar size.
   */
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

  /**
   * Called when a batch of gets has failed. If the cause may be that the values were too large in
   * total, drops the limit on gets to its minimum.
   */
  void getsFailed(Code code) {
    if (code == Code.DEADLINE_EXCEEDED || code == Code.RESPONSE_TOO_LARGE) {
      gets = MIN_GETS;
    }
  }
}
