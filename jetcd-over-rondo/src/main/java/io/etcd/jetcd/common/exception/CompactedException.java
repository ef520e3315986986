package io.etcd.jetcd.common.exception;

import dev.rondo.etcd.api.Code;

/**
 * Indicates that a watch has permanently missed changes, because etcd has compacted them or the
 * cluster has been restored from a backup. To recover, read the keys again, and start a new watch
 * after the revision of that read.
 */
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
