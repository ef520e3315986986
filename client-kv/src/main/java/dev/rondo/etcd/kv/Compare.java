package dev.rondo.etcd.kv;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Revision;

/**
 * A condition on a key or a range of keys, for use in {@link Txn#when} and {@link
 * KvClient#guardedBy}. Immutable.
 *
 * <pre>{@code
 * import static dev.rondo.etcd.kv.Compare.missing;
 * import static dev.rondo.etcd.kv.Compare.modRevision;
 *
 * kv.txn(
 *     Txn.when(missing("lock"), modRevision("config").isEqualTo(seen)).then(put("lock", "me")));
 * }</pre>
 *
 * <p>If a key does not exist, its version, create revision, mod revision and lease ID count as 0. A
 * comparison of a missing key's value is always false, even with {@code isNotEqualTo}.
 *
 * <p>A comparison of a range holds if it holds for every key in the range. A range that contains no
 * keys is treated like a key that does not exist.
 */
public sealed interface Compare {
  /** Returns the keys to compare. */
  KeyRange range();

  /** Returns the relation that must hold between the actual and the given value. */
  Relation relation();

  /** Compares the version of a key, encoded in UTF-8; see {@link #version(Bytes)}. */
  static VersionSubject version(String key) {
    return version(KeyRange.key(key));
  }

  /**
   * Compares the version of a key. The version is 1 when the key is created, and increases by one
   * with each later put.
   */
  static VersionSubject version(Bytes key) {
    return version(KeyRange.key(key));
  }

  /** Compares the version of each key in a range; see {@link #version(Bytes)}. */
  static VersionSubject version(KeyRange range) {
    return new CompareSubjects.OfVersion(requireNonNull(range, "range"));
  }

  /** Compares the create revision of a key, encoded in UTF-8. */
  static Subject<Revision> createRevision(String key) {
    return createRevision(KeyRange.key(key));
  }

  /** Compares the create revision of a key, which is the revision at which the key was created. */
  static Subject<Revision> createRevision(Bytes key) {
    return createRevision(KeyRange.key(key));
  }

  /** Compares the create revision of each key in a range. */
  static Subject<Revision> createRevision(KeyRange range) {
    return new CompareSubjects.OfCreateRevision(requireNonNull(range, "range"));
  }

  /** Compares the mod revision of a key, encoded in UTF-8. */
  static Subject<Revision> modRevision(String key) {
    return modRevision(KeyRange.key(key));
  }

  /** Compares the mod revision of a key, which is the revision of the key's last change. */
  static Subject<Revision> modRevision(Bytes key) {
    return modRevision(KeyRange.key(key));
  }

  /** Compares the mod revision of each key in a range. */
  static Subject<Revision> modRevision(KeyRange range) {
    return new CompareSubjects.OfModRevision(requireNonNull(range, "range"));
  }

  /** Compares the value of a key. The key is encoded in UTF-8. */
  static ValueSubject value(String key) {
    return value(KeyRange.key(key));
  }

  /** Compares the value of a key. */
  static ValueSubject value(Bytes key) {
    return value(KeyRange.key(key));
  }

  /** Compares the value of each key in a range. */
  static ValueSubject value(KeyRange range) {
    return new CompareSubjects.OfValue(requireNonNull(range, "range"));
  }

  /** Compares the lease that a key, encoded in UTF-8, is attached to. */
  static Subject<LeaseId> lease(String key) {
    return lease(KeyRange.key(key));
  }

  /** Compares the lease that a key is attached to. */
  static Subject<LeaseId> lease(Bytes key) {
    return lease(KeyRange.key(key));
  }

  /** Compares the lease that each key in a range is attached to. */
  static Subject<LeaseId> lease(KeyRange range) {
    return new CompareSubjects.OfLease(requireNonNull(range, "range"));
  }

  /** Holds if the key, encoded in UTF-8, exists. */
  static Compare exists(String key) {
    return exists(KeyRange.key(key));
  }

  /** Holds if the key exists. */
  static Compare exists(Bytes key) {
    return exists(KeyRange.key(key));
  }

  /** Holds if the range has at least one key. */
  static Compare exists(KeyRange range) {
    return createRevision(range).isGreaterThan(Revision.NONE);
  }

  /** Holds if the key, encoded in UTF-8, does not exist. */
  static Compare missing(String key) {
    return missing(KeyRange.key(key));
  }

  /** Holds if the key does not exist. */
  static Compare missing(Bytes key) {
    return missing(KeyRange.key(key));
  }

  /** Holds if the range has no keys. */
  static Compare missing(KeyRange range) {
    return createRevision(range).isEqualTo(Revision.NONE);
  }

  /** The relation between the actual and the given value. */
  enum Relation {
    /** The actual value is equal to the given one. */
    EQUAL,
    /** The actual value is not equal to the given one. */
    NOT_EQUAL,
    /** The actual value is greater than the given one. */
    GREATER,
    /** The actual value is less than the given one. */
    LESS
  }

  /**
   * The left-hand side of a comparison: an attribute of a key, such as its lease. Each method takes
   * the value to compare the attribute with, and returns the finished {@link Compare}.
   *
   * @param <T> the type of the attribute
   */
  @FunctionalInterface
  interface Subject<T> {
    /** Holds if the attribute has this relation to {@code other}. */
    Compare is(Relation relation, T other);

    /** An alias of {@link #is} for Kotlin, where {@code is} is a keyword. */
    default Compare hasRelation(Relation relation, T other) {
      return is(relation, other);
    }

    /** Holds if the attribute is equal to {@code other}. */
    default Compare isEqualTo(T other) {
      return is(Relation.EQUAL, other);
    }

    /** Holds if the attribute is not equal to {@code other}. */
    default Compare isNotEqualTo(T other) {
      return is(Relation.NOT_EQUAL, other);
    }

    /** Holds if the attribute is greater than {@code other}. */
    default Compare isGreaterThan(T other) {
      return is(Relation.GREATER, other);
    }

    /** Holds if the attribute is less than {@code other}. */
    default Compare isLessThan(T other) {
      return is(Relation.LESS, other);
    }
  }

  /**
   * The left-hand side of a comparison of a key's value. Values are ordered lexicographically as
   * unsigned bytes, and a value comes before any longer value that begins with it.
   */
  @FunctionalInterface
  interface ValueSubject extends Subject<Bytes> {
    /** Holds if the value is equal to {@code other} in UTF-8. */
    default Compare isEqualTo(String other) {
      return isEqualTo(Bytes.utf8(requireNonNull(other, "other")));
    }

    /** Holds if the value is not equal to {@code other} in UTF-8. */
    default Compare isNotEqualTo(String other) {
      return isNotEqualTo(Bytes.utf8(requireNonNull(other, "other")));
    }

    /** Holds if the value is greater than {@code other} in UTF-8. */
    default Compare isGreaterThan(String other) {
      return isGreaterThan(Bytes.utf8(requireNonNull(other, "other")));
    }

    /** Holds if the value is less than {@code other} in UTF-8. */
    default Compare isLessThan(String other) {
      return isLessThan(Bytes.utf8(requireNonNull(other, "other")));
    }
  }

  /**
   * The left-hand side of a comparison of a key's version. This interface does not extend {@link
   * Subject}, so that its methods can take a primitive {@code long}.
   */
  @FunctionalInterface
  interface VersionSubject {
    /** Holds if the actual version has this relation to {@code version}. */
    Compare is(Relation relation, long version);

    /** An alias of {@link #is} for Kotlin, where {@code is} is a keyword. */
    default Compare hasRelation(Relation relation, long version) {
      return is(relation, version);
    }

    /** Holds if the actual version is equal to {@code version}. */
    default Compare isEqualTo(long version) {
      return is(Relation.EQUAL, version);
    }

    /** Holds if the actual version is not equal to {@code version}. */
    default Compare isNotEqualTo(long version) {
      return is(Relation.NOT_EQUAL, version);
    }

    /** Holds if the actual version is greater than {@code version}. */
    default Compare isGreaterThan(long version) {
      return is(Relation.GREATER, version);
    }

    /** Holds if the actual version is less than {@code version}. */
    default Compare isLessThan(long version) {
      return is(Relation.LESS, version);
    }
  }

  /**
   * A comparison of key versions, as created by {@link Compare#version(KeyRange)}.
   *
   * @param range the keys to compare
   * @param relation the relation that each key's version must have to {@code version}
   * @param version the version to compare with; at least 0, which is the version of a key that does
   *     not exist
   */
  record Version(KeyRange range, Relation relation, long version) implements Compare {
    /** Checks that the version is not negative. */
    public Version {
      if (version < 0) {
        throw new IllegalArgumentException("version must be at least 0, but was " + version);
      }
    }
  }

  /**
   * A comparison of create revisions, as created by {@link Compare#createRevision(KeyRange)}.
   *
   * @param range the keys to compare
   * @param relation the relation that each key's create revision must have to {@code revision}
   * @param revision the revision to compare with; a key that does not exist has {@link
   *     Revision#NONE}
   */
  record CreateRevision(KeyRange range, Relation relation, Revision revision) implements Compare {}

  /**
   * A comparison of mod revisions, as created by {@link Compare#modRevision(KeyRange)}.
   *
   * @param range the keys to compare
   * @param relation the relation that each key's mod revision must have to {@code revision}
   * @param revision the revision to compare with; a key that does not exist has {@link
   *     Revision#NONE}
   */
  record ModRevision(KeyRange range, Relation relation, Revision revision) implements Compare {}

  /**
   * A comparison of values, as created by {@link Compare#value(KeyRange)}.
   *
   * @param range the keys to compare
   * @param relation the relation that each key's value must have to {@code value}
   * @param value the value to compare with
   */
  record Value(KeyRange range, Relation relation, Bytes value) implements Compare {}

  /**
   * A comparison of lease IDs, as created by {@link Compare#lease(KeyRange)}.
   *
   * @param range the keys to compare
   * @param relation the relation that each key's lease ID must have to {@code lease}
   * @param lease the lease ID to compare with; a key without a lease has {@link LeaseId#NONE}
   */
  record Lease(KeyRange range, Relation relation, LeaseId lease) implements Compare {}
}
