package io.etcd.jetcd.lock;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.impl.AbstractResponse;
import io.etcd.jetcd.support.Util;

/** The response to {@code Lock.lock}. */
public class LockResponse extends AbstractResponse<io.etcd.jetcd.api.lock.LockResponse> {
  private final ByteSequence key;

  /** Wraps a message whose keys begin with {@code namespace}. */
  public LockResponse(io.etcd.jetcd.api.lock.LockResponse message, ByteSequence namespace) {
    super(message, message.getHeader());
    key = ByteSequence.from(Util.unprefixNamespace(message.getKey(), namespace));
  }

  /** Returns the key to pass to {@code unlock}. It exists as long as the lock is held. */
  public ByteSequence getKey() {
    return key;
  }
}
