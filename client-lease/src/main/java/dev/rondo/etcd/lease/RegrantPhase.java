package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.EtcdException;
import org.jspecify.annotations.Nullable;

/**
 * The phase of a {@link RegrantingLease}: kept alive, lost, or closed. A lease is in exactly one
 * phase at a time.
 */
sealed interface RegrantPhase {
  /** Returns the handle from the most recent grant. */
  KeptLeaseHandle lease();

  /** The lease is being renewed. Each successful grant starts a new {@code Kept} phase. */
  record Kept(KeptLeaseHandle lease) implements RegrantPhase {}

  /**
   * The lease was lost, and the client is trying to grant it again.
   *
   * @param failure why the last attempt to grant it failed; null if no attempt has failed
   */
  record Lost(KeptLeaseHandle lease, @Nullable EtcdException failure) implements RegrantPhase {}

  /** The handle or the connection was closed. */
  record Over(KeptLeaseHandle lease) implements RegrantPhase {}

  /**
   * Returns why the last attempt to grant the lease again failed; null if no attempt has failed in
   * this phase.
   */
  default @Nullable EtcdException failure() {
    return null;
  }
}
