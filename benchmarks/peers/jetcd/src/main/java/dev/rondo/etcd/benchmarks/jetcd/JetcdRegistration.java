package dev.rondo.etcd.benchmarks.jetcd;

import static dev.rondo.etcd.benchmarks.jetcd.JetcdUnderFaults.bytes;

import dev.rondo.etcd.benchmarks.instances.FleetWorkload;
import dev.rondo.etcd.benchmarks.instances.Retries;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.Observers;
import java.util.concurrent.CompletableFuture;

/** Keeps a key on a lease, and registers it again once etcd says that the lease is gone. */
final class JetcdRegistration {
  private final Client client;
  private final String id;

  JetcdRegistration(Client client, String id) {
    this.client = client;
    this.id = id;
  }

  void register() {
    var unused = Retries.untilSuccess(this::grantAndPut).thenAccept(this::keepAlive);
  }

  private CompletableFuture<Long> grantAndPut() {
    return client
        .getLeaseClient()
        .grant(FleetWorkload.TTL.toSeconds())
        .thenCompose(grant -> put(grant.getID()));
  }

  private CompletableFuture<Long> put(long lease) {
    PutOption leased = PutOption.builder().withLeaseId(lease).build();
    return client
        .getKVClient()
        .put(bytes(FleetWorkload.INSTANCES + id), bytes(id), leased)
        .thenApply(put -> lease);
  }

  /** jetcd gives up after one time to live without a response, but a new leader extends leases. */
  private void keepAlive(long lease) {
    var observer =
        Observers.<LeaseKeepAliveResponse>builder()
            .onError(this::onError)
            .onCompleted(() -> Retries.afterPause().execute(() -> keepAlive(lease)))
            .build();
    client.getLeaseClient().keepAlive(lease, observer);
  }

  /** After all other errors, jetcd opens another stream by itself. */
  private void onError(Throwable failure) {
    if (failure instanceof EtcdException known && known.getErrorCode() == ErrorCode.NOT_FOUND) {
      register();
    }
  }
}
