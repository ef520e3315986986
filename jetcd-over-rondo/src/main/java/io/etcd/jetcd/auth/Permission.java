package io.etcd.jetcd.auth;

import io.etcd.jetcd.ByteSequence;

/** A permission to read or write a key or a key range. Immutable. */
public class Permission {
  /** The kinds of access. */
  public enum Type {
    READ,
    WRITE,
    READWRITE,
    UNRECOGNIZED
  }

  private final Type type;
  private final ByteSequence start;
  private final ByteSequence end;

  /** Creates a permission. */
  public Permission(Type type, ByteSequence start, ByteSequence end) {
    this.type = type;
    this.start = start;
    this.end = end;
  }

  /** Returns the kind of access. */
  public Type getPermType() {
    return type;
  }

  /** Returns the key, or the first key of the range. */
  public ByteSequence getKey() {
    return start;
  }

  /**
   * Returns the exclusive end of the range, or an empty sequence if the permission is for a single
   * key.
   */
  public ByteSequence getRangeEnd() {
    return end;
  }
}
