package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.runtime.StatusRegistry;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;

/**
 * Tracks the leases that a connection keeps alive, so that {@link LeaseClient#keptLeases} can list
 * them. Thread-safe.
 */
final class LeaseRegistry extends StatusRegistry<LeaseRegistry.Keeper, KeptLeaseStatus> {
  /**
   * An object that keeps a lease alive. One lease may have several keepers, for example one for
   * each handle.
   */
  interface Keeper {
    /**
     * Returns the status of the lease; empty if this keeper has not started keeping it alive, or
     * has stopped.
     */
    Optional<KeptLeaseStatus> kept();
  }

  private static final BinaryOperator<KeptLeaseStatus> LAST_RENEWED =
      BinaryOperator.maxBy(Comparator.comparing(KeptLeaseStatus::remaining));

  private LeaseRegistry() {
    super(Keeper::kept);
  }

  static LeaseRegistry of(Calls calls) {
    return calls.shared(LeaseRegistry.class, LeaseRegistry::new);
  }

  /**
   * Returns one status per lease. If a lease has several keepers, the status with the most
   * remaining time is used.
   */
  List<KeptLeaseStatus> listDistinct() {
    Map<LeaseId, KeptLeaseStatus> leases = new LinkedHashMap<>();
    list().forEach(lease -> leases.merge(lease.id(), lease, LAST_RENEWED));
    return List.copyOf(leases.values());
  }
}
