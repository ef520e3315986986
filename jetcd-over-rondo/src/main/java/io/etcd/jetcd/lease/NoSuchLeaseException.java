package io.etcd.jetcd.lease;

/**
 * Indicates that a lease does not exist. This class exists only for compatibility with jetcd. The
 * clients never throw it, and report the code {@code NOT_FOUND} instead.
 */
public class NoSuchLeaseException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Creates an exception. */
  public NoSuchLeaseException(long leaseId) {
    super(
        "lease "
            + Long.toHexString(leaseId)
            + " does not exist; it has expired or was revoked, so grant a new one");
  }
}
