package io.etcd.jetcd.common.exception;

import dev.rondo.etcd.api.Code;

/** A watch has missed changes for good. Read the keys again, and watch from there. */
public class CompactedException extends EtcdException {
  private static final long serialVersionUID = 1L;

  private final long oldest;

  CompactedException(long oldest) {
    super(ErrorCode.OUT_OF_RANGE, Code.COMPACTED.text(), null);
    this.oldest = oldest;
  }

  /** Returns the oldest revision that can still be watched. */
  public long getCompactedRevision() {
    return oldest;
  }
}
