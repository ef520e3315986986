package io.etcd.jetcd.lease;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** The response to {@code Lease.timeToLive}. */
public class LeaseTimeToLiveResponse
    extends AbstractResponse<io.etcd.jetcd.api.LeaseTimeToLiveResponse> {
  private final List<ByteSequence> keys;

  /** Wraps the protobuf message. */
  public LeaseTimeToLiveResponse(io.etcd.jetcd.api.LeaseTimeToLiveResponse message) {
    super(message, message.getHeader());
    keys = listOf(message.getKeysList(), ByteSequence::from);
  }

  /** Returns the lease ID. */
  public long getID() {
    return getResponse().getID();
  }

  /** Returns the remaining time to live (TTL) in seconds, or -1 if the lease does not exist. */
  public long getTTL() {
    return getResponse().getTTL();
  }

  /**
   * Returns the TTL with which the lease was granted, in seconds. Each renewal resets the remaining
   * time to this value.
   */
  public long getGrantedTTL() {
    return getResponse().getGrantedTTL();
  }

  /**
   * Returns the keys that are attached to the lease, if they were requested with {@code
   * withAttachedKeys}. The keys include their namespace prefix.
   */
  public List<ByteSequence> getKeys() {
    return keys;
  }

  /**
   * Returns the remaining time to live (TTL) in seconds.
   *
   * @deprecated the old name of {@link #getTTL}
   */
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public long getTTl() {
    return getTTL();
  }
}
