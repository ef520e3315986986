package dev.rondo.etcd.companion.engine.apply;

import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.ResponseOp;
import io.grpc.Status;

/**
 * Executes the ranges of one transaction, as long as their results fit into the heap. Each of them
 * may return all keys of the store.
 *
 * <p>The heap must not decide what a transaction writes, because another JVM may replay it. So only
 * the response fails.
 */
final class TxnRanges {
  /** Small, because all members apply a transaction at the same time. */
  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 32;

  private static final int REFERENCE_BYTES = 8;

  /** A range with {@code keys_only} copies each key's entry. */
  private static final int COPY_BYTES = 72;

  private static final String ADVICE =
      "reads more keys than fit into the heap: use fewer ranges or a limit, or raise -Xmx";

  private long bytes;
  private boolean hasSkipped;

  /** Executes a range, unless the earlier ones have taken too much. */
  ResponseOp execute(View view, RangeRequest request) {
    if (bytes > MAX_BYTES) {
      hasSkipped = true;
      return ResponseOp.getDefaultInstance();
    }
    var response = Ranges.range(view, request, ResponseHeaders::inner);
    bytes += (long) response.getKvsCount() * (request.getKeysOnly() ? COPY_BYTES : REFERENCE_BYTES);
    return ResponseOp.newBuilder().setResponseRange(response).build();
  }

  /** Throws the failure of a read-only transaction if a range was skipped. */
  void checkRead() {
    if (hasSkipped) {
      throw Status.RESOURCE_EXHAUSTED
          .withDescription("the transaction " + ADVICE)
          .asRuntimeException();
    }
  }

  /**
   * Throws the failure of an applied transaction if a range was skipped. Its code tells no client
   * that a retry is safe.
   */
  void checkApplied() {
    if (hasSkipped) {
      throw Status.INTERNAL
          .withDescription("the transaction was applied, but it " + ADVICE)
          .asRuntimeException();
    }
  }
}
