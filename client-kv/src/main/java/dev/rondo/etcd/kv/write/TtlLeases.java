package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.wire.LeaseGrantRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The leases that one call needs for its puts with the {@code ttl} option: one lease for each
 * distinct TTL. The client chooses the lease IDs itself, so it can build the whole request before
 * any lease has been granted, and can safely retry a grant.
 *
 * <p>Not thread-safe. The thread that builds the request fills this object, and afterwards it is
 * only read.
 */
public final class TtlLeases {
  private final LongSupplier ids;
  private final List<LeaseGrantRequest> grants = new ArrayList<>();

  private boolean awaitsRevocation;

  public TtlLeases(LongSupplier ids) {
    this.ids = ids;
  }

  /**
   * Makes the call wait briefly for the revocation of the leases that it has not used. By default,
   * those leases are revoked after the call has returned.
   */
  public TtlLeases awaitingRevocation() {
    awaitsRevocation = true;
    return this;
  }

  boolean awaitsRevocation() {
    return awaitsRevocation;
  }

  /** Returns the ID of the lease for this TTL, and adds a lease if the TTL is new. */
  public long idFor(long seconds) {
    for (LeaseGrantRequest grant : grants) {
      if (grant.getTTL() == seconds) {
        return grant.getID();
      }
    }
    long id = ids.getAsLong();
    grants.add(LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build());
    return id;
  }

  public boolean isEmpty() {
    return grants.isEmpty();
  }

  List<LeaseGrantRequest> grants() {
    return grants;
  }
}
