package io.etcd.jetcd.election;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.impl.AbstractResponse;

/**
 * The current leader of an election, as reported by {@code Election.leader} and {@code
 * Election.observe}.
 */
public class LeaderResponse extends AbstractResponse<io.etcd.jetcd.api.LeaderResponse> {
  private final KeyValue leader;

  /**
   * Wraps the protobuf message, and removes the prefix {@code namespace} from the keys that this
   * response returns.
   */
  public LeaderResponse(io.etcd.jetcd.api.LeaderResponse message, ByteSequence namespace) {
    super(message, message.getHeader());
    leader = new KeyValue(message.getKv(), namespace);
  }

  /** Returns the leader's key, with its proposal as the value. */
  public KeyValue getKv() {
    return leader;
  }
}
