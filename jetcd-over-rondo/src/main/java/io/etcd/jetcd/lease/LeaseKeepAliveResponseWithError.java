package io.etcd.jetcd.lease;

import io.etcd.jetcd.common.exception.EtcdException;

/**
 * Holds either a lease renewal response or an error. This class exists only for compatibility with
 * jetcd, and no client method returns it.
 */
public class LeaseKeepAliveResponseWithError {
  /** The response, or null if this object holds an error. */
  public LeaseKeepAliveResponse leaseKeepAliveResponse;

  /** The error, or null if this object holds a response. */
  public EtcdException error;

  /** Creates an instance that holds a response. */
  public LeaseKeepAliveResponseWithError(LeaseKeepAliveResponse success) {
    leaseKeepAliveResponse = success;
  }

  /** Creates an instance that holds an error. */
  public LeaseKeepAliveResponseWithError(EtcdException failure) {
    error = failure;
  }
}
