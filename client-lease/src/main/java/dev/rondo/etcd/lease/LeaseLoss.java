package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;

/**
 * Reports that a lease is lost: etcd has confirmed that the lease no longer exists, so its keys
 * have been deleted. See {@link KeptLease#onLoss}.
 *
 * @param id the lease ID
 * @param reason why the lease was lost
 */
public record LeaseLoss(LeaseId id, Reason reason) {
  /**
   * Why a lease was lost. etcd does not report a reason, so the client infers it from the time that
   * the lease had left when the loss was reported.
   */
  public enum Reason {
    /** The lease still had time left, so the client concludes that it was revoked. */
    REVOKED,
    /** The lease had no time left, because no renewal was confirmed in time. */
    EXPIRED
  }
}
