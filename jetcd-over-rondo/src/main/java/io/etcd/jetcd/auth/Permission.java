package io.etcd.jetcd.auth;

import io.etcd.jetcd.ByteSequence;

/** Access to a range of keys. */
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

  /** Returns the first key. */
  public ByteSequence getKey() {
    return start;
  }

  /** Returns the key after the range; empty for a single key. */
  public ByteSequence getRangeEnd() {
    return end;
  }
}
