package io.etcd.jetcd.lease;

import io.etcd.jetcd.common.exception.EtcdException;

/** Either a renewal or a failure. No client returns it. */
public class LeaseKeepAliveResponseWithError {
  /** Null after a failure. */
  public LeaseKeepAliveResponse leaseKeepAliveResponse;

  /** Null after a success. */
  public EtcdException error;

  /** Creates a success. */
  public LeaseKeepAliveResponseWithError(LeaseKeepAliveResponse success) {
    leaseKeepAliveResponse = success;
  }

  /** Creates a failure. */
  public LeaseKeepAliveResponseWithError(EtcdException failure) {
    error = failure;
  }
}
