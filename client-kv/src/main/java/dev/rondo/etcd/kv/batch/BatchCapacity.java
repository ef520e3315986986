package dev.rondo.etcd.kv.batch;

import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.Set;

/**
 * Tracks the remaining capacity of a batch that is being filled, and the keys that it already
 * writes. Not thread-safe.
 */
final class BatchCapacity {
  private final Set<ByteString> written = new HashSet<>();
  private boolean isEmpty = true;
  private int operations;
  private int bytes;

  BatchCapacity(BatchLimits limits, BatchKind kind) {
    this.operations = limits.operations(kind);
    this.bytes = limits.bytes();
  }

  /**
   * Reserves capacity for {@code request}, or returns false if the request does not fit. The first
   * request always fits. A second write to the same key never fits, because etcd would reject the
   * transaction.
   */
  boolean take(KeyRequest<?> request) {
    int needed = request.bytes();
    if (!isEmpty && (request.operations() > operations || needed > bytes)) {
      return false;
    }
    if (!request.isRead() && !written.add(request.key())) {
      return false;
    }
    isEmpty = false;
    operations -= request.operations();
    bytes -= needed;
    return true;
  }
}
