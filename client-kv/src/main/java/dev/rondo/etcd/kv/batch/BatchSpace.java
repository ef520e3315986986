package dev.rondo.etcd.kv.batch;

import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.Set;

/** What is left in a batch that is being filled. Not safe for use by many threads. */
final class BatchSpace {
  private final Set<ByteString> written = new HashSet<>();
  private boolean isEmpty = true;
  private int operations;
  private int bytes;

  BatchSpace(BatchLimits limits, BatchKind kind) {
    this.operations = limits.operations(kind);
    this.bytes = limits.bytes();
  }

  /**
   * Takes the space for {@code request}, and returns false if there is none. The first request
   * always fits. A second write of a key never does, because etcd would refuse it.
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
