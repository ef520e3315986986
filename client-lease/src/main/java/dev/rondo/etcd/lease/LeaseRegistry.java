package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.Calls;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;

/** The leases that a connection keeps, for listing them. Safe for use by many threads. */
final class LeaseRegistry {
  /** Keeps a lease. A lease may have several keepers. */
  interface Keeper {
    /** Returns the status of the lease; empty if this does not keep it yet, or no longer. */
    Optional<KeptLeaseStatus> kept();
  }

  private static final BinaryOperator<KeptLeaseStatus> LAST_RENEWED =
      BinaryOperator.maxBy(Comparator.comparing(KeptLeaseStatus::remaining));

  private final Set<Keeper> keepers = Collections.synchronizedSet(new LinkedHashSet<>());

  private LeaseRegistry() {}

  static LeaseRegistry of(Calls calls) {
    return calls.shared(LeaseRegistry.class, LeaseRegistry::new);
  }

  void add(Keeper keeper) {
    keepers.add(keeper);
  }

  void remove(Keeper keeper) {
    keepers.remove(keeper);
  }

  List<KeptLeaseStatus> list() {
    Map<LeaseId, KeptLeaseStatus> leases = new LinkedHashMap<>();
    for (Keeper keeper : keepers.toArray(Keeper[]::new)) {
      keeper.kept().ifPresent(lease -> leases.merge(lease.id(), lease, LAST_RENEWED));
    }
    return List.copyOf(leases.values());
  }
}
