package dev.rondo.etcd.cluster.auth;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.KeyRange;

/**
 * A permission to access a range of keys.
 *
 * @param access the kind of access
 * @param range the keys
 */
public record Permission(Access access, KeyRange range) {
  /** A kind of access to keys. */
  public enum Access {
    /** Allows get and watch. */
    READ,
    /** Allows put and delete. */
    WRITE,
    /** Allows both. */
    READWRITE
  }

  /** Returns the permission to get and watch these keys. */
  public static Permission read(KeyRange range) {
    requireNonNull(range, "range");
    return new Permission(Access.READ, range);
  }

  /** Returns the permission to put and delete these keys. */
  public static Permission write(KeyRange range) {
    requireNonNull(range, "range");
    return new Permission(Access.WRITE, range);
  }

  /** Returns the permission to get, watch, put and delete these keys. */
  public static Permission readWrite(KeyRange range) {
    requireNonNull(range, "range");
    return new Permission(Access.READWRITE, range);
  }
}
