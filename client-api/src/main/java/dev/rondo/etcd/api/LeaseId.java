package dev.rondo.etcd.api;

/**
 * The ID of a lease.
 *
 * <p>The IDs that etcd and this client generate are positive. If you choose an ID yourself, make it
 * positive too. In etcd before 3.4.20, and in 3.5 before 3.5.3, a member that restarts loses any
 * lease with a negative ID, but keeps the keys that were attached to that lease.
 *
 * @param value any number; 0 means "no lease"
 */
public record LeaseId(long value) {
  /** No lease. */
  public static final LeaseId NONE = new LeaseId(0);

  /** Returns the lease ID with this number. */
  public static LeaseId of(long value) {
    return value == 0 ? NONE : new LeaseId(value);
  }

  /** Returns whether this ID is {@link #NONE}, which means "no lease". */
  public boolean isNone() {
    return value == 0;
  }

  /**
   * Returns the ID in unsigned hexadecimal. For a positive ID, this is the format that etcd's tools
   * use. For a negative ID, etcd's tools print and expect a signed number, which you get from
   * {@code Long.toString(value(), 16)}.
   */
  @Override
  public String toString() {
    return Long.toHexString(value);
  }
}
