package dev.rondo.etcd.api;

/**
 * Identifies a lease.
 *
 * <p>The ids that etcd and this client choose are positive. Choose positive ones yourself, too:
 * etcd before 3.4.20, and 3.5 before 3.5.3, forgets a lease with a negative id when a member
 * restarts, and keeps its keys.
 *
 * @param value any number; 0 means "no lease"
 */
public record LeaseId(long value) {
  /** No lease. */
  public static final LeaseId NONE = new LeaseId(0);

  /** Returns the id with this number. */
  public static LeaseId of(long value) {
    return value == 0 ? NONE : new LeaseId(value);
  }

  /** Returns whether this means "no lease". */
  public boolean isNone() {
    return value == 0;
  }

  /**
   * Returns the number in unsigned hexadecimal. etcd's tools print the same for a positive id; a
   * negative one they print and expect as {@code Long.toString(value(), 16)}.
   */
  @Override
  public String toString() {
    return Long.toHexString(value);
  }
}
