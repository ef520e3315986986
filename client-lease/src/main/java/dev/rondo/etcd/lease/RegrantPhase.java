package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.EtcdException;
import org.jspecify.annotations.Nullable;

/** Where a {@link RegrantingLease} stands. It is in exactly one phase at a time. */
sealed interface RegrantPhase {
  /** Returns the lease that was granted last. */
  KeptLeaseHandle lease();

  /** The lease is being renewed. Each grant begins another such phase. */
  record Kept(KeptLeaseHandle lease) implements RegrantPhase {}

  /**
   * The lease was lost, and is being granted again.
   *
   * @param failure why that has failed so far; null if it has not
   */
  record Lost(KeptLeaseHandle lease, @Nullable EtcdException failure) implements RegrantPhase {}

  /** The handle or the connection was closed. */
  record Over(KeptLeaseHandle lease) implements RegrantPhase {}

  /** Returns why the lease could not be granted again; null if that has not failed. */
  default @Nullable EtcdException failure() {
    return null;
  }
}
