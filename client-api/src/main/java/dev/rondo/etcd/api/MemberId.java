package dev.rondo.etcd.api;

/**
 * The ID of a member (a server) of the etcd cluster.
 *
 * @param value an unsigned number; 0 means "no member", for example when the leader is unknown
 */
public record MemberId(long value) {
  /** No member. */
  public static final MemberId NONE = new MemberId(0);

  /** Returns the member ID with this number. */
  public static MemberId of(long value) {
    return value == 0 ? NONE : new MemberId(value);
  }

  /** Returns whether this ID is {@link #NONE}, which means "no member". */
  public boolean isNone() {
    return value == 0;
  }

  /** Returns the number in hexadecimal, as etcd's tools print it. */
  @Override
  public String toString() {
    return Long.toHexString(value);
  }
}
