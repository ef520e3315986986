package io.etcd.jetcd.watch;

import io.etcd.jetcd.common.exception.EtcdException;

/** Either a response of a watch or a failure. No client returns it. */
public class WatchResponseWithError {
  private final WatchResponse success;
  private final EtcdException failure;

  /** Creates a success. */
  public WatchResponseWithError(WatchResponse success) {
    this.success = success;
    this.failure = null;
  }

  /** Creates a failure. */
  public WatchResponseWithError(EtcdException failure) {
    this.success = null;
    this.failure = failure;
  }

  /** Returns null after a failure. */
  public WatchResponse getWatchResponse() {
    return success;
  }

  /** Returns null after a success. */
  public EtcdException getException() {
    return failure;
  }
}
