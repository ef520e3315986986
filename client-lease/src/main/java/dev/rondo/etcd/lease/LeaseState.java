package dev.rondo.etcd.lease;

/**
 * The state of a lease that the client keeps alive, as far as the client knows. See {@link
 * LeaseHandle#status}.
 */
public enum LeaseState {
  /** More than a third of the TTL remains, even if a renewal has failed. */
  ACTIVE,
  /**
   * Less than a third of the TTL remains, because a renewal has not been confirmed in time. The
   * lease has not expired yet, but its holder should prepare to lose it.
   */
  AT_RISK,
  /**
   * The lease has expired according to the client's clock, but etcd has not confirmed that. The
   * lease may still exist, because a new etcd leader restarts the TTL of every lease, or because
   * only the response to a renewal was lost. The client keeps sending renewals until etcd responds.
   * The state then changes to {@link #ACTIVE} or {@link #LOST}.
   */
  EXPIRED_UNCONFIRMED,
  /**
   * etcd has reported that the lease does not exist. This state is final, except for a {@link
   * SelfHealingLease}, which the client grants again.
   */
  LOST,
  /**
   * The handle or the connection was closed, so the lease is no longer renewed. This state is
   * final.
   */
  CLOSED
}
