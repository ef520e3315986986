package dev.rondo.etcd.api;

import static java.util.Objects.requireNonNull;

/**
 * A revision of the etcd store. The revision is a cluster-wide counter that etcd increments by one
 * for each write or transaction that changes keys.
 *
 * @param value at least 0. The value 0 means "no revision", and is used, for example, for the
 *     create and mod revisions of a key that does not exist.
 */
public record Revision(long value) implements Comparable<Revision> {
  /** No revision. */
  public static final Revision NONE = new Revision(0);

  /** Checks that the revision is not negative. */
  public Revision {
    if (value < 0) {
      throw new IllegalArgumentException("a revision must be at least 0, but was " + value);
    }
  }

  /** Returns the revision with this number. */
  public static Revision of(long value) {
    return value == 0 ? NONE : new Revision(value);
  }

  /** Returns the revision after this one. */
  public Revision next() {
    return new Revision(value + 1);
  }

  @Override
  public int compareTo(Revision other) {
    requireNonNull(other, "other");
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return Long.toString(value);
  }
}
