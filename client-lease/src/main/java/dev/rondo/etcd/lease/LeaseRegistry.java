package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.observed.StatusRegistry;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;

/** The leases that a connection keeps, for listing them. Safe for use by many threads. */
final class LeaseRegistry extends StatusRegistry<LeaseRegistry.Keeper, KeptLeaseStatus> {
  /** Keeps a lease. A lease may have several keepers. */
  interface Keeper {
    /** Returns the status of the lease; empty if this does not keep it yet, or no longer. */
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

  /** Returns the status of each lease once. */
  List<KeptLeaseStatus> listDistinct() {
    Map<LeaseId, KeptLeaseStatus> leases = new LinkedHashMap<>();
    list().forEach(lease -> leases.merge(lease.id(), lease, LAST_RENEWED));
    return List.copyOf(leases.values());
  }
}
