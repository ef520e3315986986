package dev.rondo.etcd.cluster.auth;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.KeyRange;

/**
 * A permission to read or write a range of keys. Create one with {@link #read}, {@link #write} or
 * {@link #readWrite}, and grant it to a role with {@link AuthClient#grantPermission}. Immutable.
 *
 * @param access the operations that the permission allows
 * @param range the keys to which the permission applies
 */
public record Permission(Access access, KeyRange range) {
  /** The operations that a permission allows. */
  public enum Access {
    /** Allows get and watch. */
    READ,
    /** Allows put and delete. */
    WRITE,
    /** Allows get, watch, put and delete. */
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
