package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.wire.LeaseGrantRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The leases that one call needs for its puts with a time to live: one for each time. The client
 * chooses their ids, so the request is complete before any is granted, and a grant can be retried.
 * Filled by the thread that makes the request, and only read afterwards.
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

  /** Returns the id of the lease for this time to live. */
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
