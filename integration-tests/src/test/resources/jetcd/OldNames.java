import io.etcd.jetcd.Client;
import io.etcd.jetcd.CloseableClient;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Observers;
import io.etcd.jetcd.Util;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.LeaseOption;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Uses the names of jetcd 0.5.0 that later versions have changed. */
public final class OldNames {
  public static void main(String[] arguments) throws Exception {
    List<URI> endpoints = Util.toURIs(List.of(arguments));
    var builder = Client.builder().endpoints(endpoints).lazyInitialization(true);
    try (Client client = builder.retryMaxDuration("PT30S").build()) {
      Lease leases = client.getLeaseClient();
      long id = leases.grant(60).get().getID();
      var renewal = new CompletableFuture<LeaseKeepAliveResponse>();
      try (CloseableClient kept = leases.keepAlive(id, Observers.observer(renewal::complete))) {
        System.out.printf(
            "renewed for %d, alive %b, led %b%n",
            renewal.get().getTTL(),
            leases.timeToLive(id, LeaseOption.DEFAULT).get().getTTl() > 0,
            client.getMaintenanceClient().statusMember(endpoints.get(0)).get().getLeader() != 0);
      }
    }
  }
}
