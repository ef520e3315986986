package io.etcd.jetcd.lease;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.impl.AbstractResponse;
import java.util.List;

/** The response to {@code Lease.timeToLive}. */
public class LeaseTimeToLiveResponse
    extends AbstractResponse<io.etcd.jetcd.api.LeaseTimeToLiveResponse> {
  private final List<ByteSequence> keys;

  /** Wraps a message. */
  public LeaseTimeToLiveResponse(io.etcd.jetcd.api.LeaseTimeToLiveResponse message) {
    super(message, message.getHeader());
    keys = listOf(message.getKeysList(), ByteSequence::from);
  }

  /** Returns the id of the lease. */
  public long getID() {
    return getResponse().getID();
  }

  /** Returns the remaining seconds; -1 if there is no such lease. */
  public long getTTL() {
    return getResponse().getTTL();
  }

  /** Returns the seconds that a renewal gives. */
  public long getGrantedTTL() {
    return getResponse().getGrantedTTL();
  }

  /** Returns the keys of the lease including their namespaces, if the option asked for them. */
  public List<ByteSequence> getKeys() {
    return keys;
  }

  /**
   * Returns the remaining seconds.
   *
   * @deprecated the old name of {@link #getTTL}
   */
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public long getTTl() {
    return getTTL();
  }
}
