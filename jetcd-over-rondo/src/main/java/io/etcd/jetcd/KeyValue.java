package io.etcd.jetcd;

import io.etcd.jetcd.support.Util;

/** A key with its value, as it is stored. */
public class KeyValue {
  private final io.etcd.jetcd.api.KeyValue message;
  private final ByteSequence namespace;

  /** Wraps a message whose key begins with {@code namespace}. */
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

  /** Returns the revision that created the key. */
  public long getCreateRevision() {
    return message.getCreateRevision();
  }

  /** Returns the revision of the last write. */
  public long getModRevision() {
    return message.getModRevision();
  }

  /** Returns the number of writes since the key was created. */
  public long getVersion() {
    return message.getVersion();
  }

  /** Returns the lease of the key; 0 if it has none. */
  public long getLease() {
    return message.getLease();
  }
}
