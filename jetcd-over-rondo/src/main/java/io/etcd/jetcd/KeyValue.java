package io.etcd.jetcd;

import io.etcd.jetcd.support.Util;

/** A key with its value and metadata, as stored in etcd. Immutable. */
public class KeyValue {
  private final io.etcd.jetcd.api.KeyValue message;
  private final ByteSequence namespace;

  /** Wraps a protobuf message whose key begins with {@code namespace}. */
  public KeyValue(io.etcd.jetcd.api.KeyValue message, ByteSequence namespace) {
    this.message = message;
    this.namespace = namespace;
  }

  /** Returns the key without the namespace. */
  public ByteSequence getKey() {
    return ByteSequence.from(Util.unprefixNamespace(message.getKey(), namespace));
  }

  /** Returns the value. */
  public ByteSequence getValue() {
    return ByteSequence.from(message.getValue());
  }

  /** Returns the revision at which the key was created. */
  public long getCreateRevision() {
    return message.getCreateRevision();
  }

  /** Returns the revision at which the key was last written. */
  public long getModRevision() {
    return message.getModRevision();
  }

  /**
   * Returns the key's version, which is 1 when the key is created, and increases with each further
   * write.
   */
  public long getVersion() {
    return message.getVersion();
  }

  /** Returns the ID of the lease to which the key is attached, or 0 if there is none. */
  public long getLease() {
    return message.getLease();
  }
}
