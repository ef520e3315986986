package io.etcd.jetcd.watch;

import io.etcd.jetcd.common.exception.EtcdException;

/**
 * Holds either a watch response or an error. This class exists only for compatibility with jetcd,
 * and no client method returns it.
 */
public class WatchResponseWithError {
  private final WatchResponse success;
  private final EtcdException failure;

  /** Creates an instance that holds a response. */
  public WatchResponseWithError(WatchResponse success) {
    this.success = success;
    this.failure = null;
  }

  /** Creates an instance that holds an error. */
  public WatchResponseWithError(EtcdException failure) {
    this.success = null;
    this.failure = failure;
  }

  /** Returns the response, or null if this object holds an error. */
  public WatchResponse getWatchResponse() {
    return success;
  }

  /** Returns the error, or null if this object holds a response. */
  public EtcdException getException() {
    return failure;
  }
}
