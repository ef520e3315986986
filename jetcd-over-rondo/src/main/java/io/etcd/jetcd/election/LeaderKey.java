package io.etcd.jetcd.election;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;

/**
 * Identifies one candidate's leadership in an election, for {@code proclaim} and {@code resign}.
 * The name and the key include the client's namespace prefix. Immutable.
 */
public class LeaderKey {
  private final ByteSequence election;
  private final ByteSequence key;
  private final long createRevision;
  private final long leaseId;

  /** Creates a leader key. */
  public LeaderKey(ByteSequence election, ByteSequence key, long createRevision, long leaseId) {
    this.election = election;
    this.key = key;
    this.createRevision = createRevision;
    this.leaseId = leaseId;
  }

  /** Creates a leader key from protobuf byte strings. */
  public LeaderKey(ByteString election, ByteString key, long createRevision, long leaseId) {
    this(ByteSequence.from(election), ByteSequence.from(key), createRevision, leaseId);
  }

  /** Returns the name of the election. */
  public ByteSequence getName() {
    return election;
  }

  /** Returns the leader's key in etcd, which exists as long as the leadership lasts. */
  public ByteSequence getKey() {
    return key;
  }

  /** Returns the create revision of the leader's key. */
  public long getRevision() {
    return createRevision;
  }

  /** Returns the ID of the lease to which the leader's key is attached. */
  public long getLease() {
    return leaseId;
  }
}
