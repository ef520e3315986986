package io.etcd.jetcd.election;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;

/** Identifies a leadership. Name and key include the namespace of the client. */
public class LeaderKey {
  private final ByteSequence election;
  private final ByteSequence key;
  private final long createRevision;
  private final long leaseId;

  /** Identifies a leadership. */
  public LeaderKey(ByteSequence election, ByteSequence key, long createRevision, long leaseId) {
    this.election = election;
    this.key = key;
    this.createRevision = createRevision;
    this.leaseId = leaseId;
  }

  /** Identifies a leadership, with protobuf's type for bytes. */
  public LeaderKey(ByteString election, ByteString key, long createRevision, long leaseId) {
    this(ByteSequence.from(election), ByteSequence.from(key), createRevision, leaseId);
  }

  /** Returns the name of the election. */
  public ByteSequence getName() {
    return election;
  }

  /** Returns the key that exists as long as the leadership. */
  public ByteSequence getKey() {
    return key;
  }

  /** Returns the create revision of that key. */
  public long getRevision() {
    return createRevision;
  }

  /** Returns the lease of that key. */
  public long getLease() {
    return leaseId;
  }
}
