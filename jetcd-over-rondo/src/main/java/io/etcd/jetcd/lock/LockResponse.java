package io.etcd.jetcd.lock;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.impl.AbstractResponse;
import io.etcd.jetcd.support.Util;

/** The response to {@code Lock.lock}. */
public class LockResponse extends AbstractResponse<io.etcd.jetcd.api.lock.LockResponse> {
  private final ByteSequence key;

  /**
   * Wraps the protobuf message, and removes the prefix {@code namespace} from the keys that this
   * response returns.
   */
  public LockResponse(io.etcd.jetcd.api.lock.LockResponse message, ByteSequence namespace) {
    super(message, message.getHeader());
    key = ByteSequence.from(Util.unprefixNamespace(message.getKey(), namespace));
  }

  /**
   * Returns the lock key, which you pass to {@code unlock}. The key exists as long as the lock is
   * held.
   */
  public ByteSequence getKey() {
    return key;
  }
}
