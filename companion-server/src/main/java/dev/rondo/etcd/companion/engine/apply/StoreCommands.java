package dev.rondo.etcd.companion.engine.apply;

import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.companion.lease.Lessor;
import dev.rondo.etcd.companion.storage.Interval;
import dev.rondo.etcd.companion.storage.Store;
import dev.rondo.etcd.wire.CompactionRequest;
import dev.rondo.etcd.wire.CompactionResponse;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseGrantResponse;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import dev.rondo.etcd.wire.LeaseRevokeResponse;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;

/**
 * The commands that change keys and leases, except for {@link Txns}. A refusal is thrown, and
 * changes nothing. Used only by the applying thread.
 */
public final class StoreCommands {
  private final Store store;
  private final Lessor leases;
  private final ResponseHeaders responseHeaders;

  /** Creates the commands of one member. */
  public StoreCommands(Store store, Lessor leases, ResponseHeaders responseHeaders) {
    this.store = store;
    this.leases = leases;
    this.responseHeaders = responseHeaders;
  }

  public PutResponse put(PutRequest request) {
    if (request.getLease() != Writes.NO_LEASE && !leases.exists(request.getLease())) {
      throw EtcdError.LEASE_NOT_FOUND.exception();
    }
    try (var change = store.begin()) {
      var response = new Writes(change, leases).put(request);
      return response.setHeader(responseHeaders.at(change.commit())).build();
    }
  }

  public DeleteRangeResponse delete(DeleteRangeRequest request) {
    try (var change = store.begin()) {
      var response = new Writes(change, leases).delete(request);
      return response.setHeader(responseHeaders.at(change.commit())).build();
    }
  }

  public CompactionResponse compact(CompactionRequest request) {
    store.compact(request.getRevision());
    return CompactionResponse.newBuilder().setHeader(responseHeaders.now()).build();
  }

  public LeaseGrantResponse grant(LeaseGrantRequest request) {
    long ttl = leases.grant(request.getID(), request.getTTL());
    return LeaseGrantResponse.newBuilder()
        .setHeader(responseHeaders.now())
        .setID(request.getID())
        .setTTL(ttl)
        .build();
  }

  public LeaseRevokeResponse revoke(LeaseRevokeRequest request) {
    var keys = leases.revoke(request.getID());
    try (var change = store.begin()) {
      for (var key : keys) {
        change.delete(Interval.of(key));
      }
      return LeaseRevokeResponse.newBuilder()
          .setHeader(responseHeaders.at(change.commit()))
          .build();
    }
  }
}
