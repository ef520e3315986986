package io.etcd.jetcd.lease;

/** A lease does not exist. No client throws it: they report {@code NOT_FOUND}. */
public class NoSuchLeaseException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Creates an exception. */
  public NoSuchLeaseException(long leaseId) {
    super("lease " + Long.toHexString(leaseId) + " does not exist");
  }
}
