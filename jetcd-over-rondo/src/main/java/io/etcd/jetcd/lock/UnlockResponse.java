package io.etcd.jetcd.lock;

import io.etcd.jetcd.impl.AbstractResponse;

/** The response to {@code Lock.unlock}. */
public class UnlockResponse extends AbstractResponse<io.etcd.jetcd.api.lock.UnlockResponse> {

  /** Wraps the protobuf message. */
  public UnlockResponse(io.etcd.jetcd.api.lock.UnlockResponse message) {
    super(message, message.getHeader());
  }
}
