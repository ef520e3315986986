package dev.rondo.etcd.benchmarks.jetcd;

import static dev.rondo.etcd.benchmarks.jetcd.JetcdUnderFaults.bytes;
import static dev.rondo.etcd.benchmarks.jetcd.JetcdUnderFaults.within;

import dev.rondo.etcd.benchmarks.faults.ClientAccess;
import dev.rondo.etcd.benchmarks.faults.FaultTarget;
import dev.rondo.etcd.benchmarks.faults.GroupClient;
import dev.rondo.etcd.benchmarks.faults.GroupWorker;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.Observers;
import java.net.URI;
import java.time.Duration;
import javax.net.ssl.SSLException;

/**
 * {@link JetcdUnderFaults} as one of many clients in a process. It looks a name up in the JVM's
 * hosts file, and gets it as a {@code dns:///} target: of an endpoint, it would use only the first
 * address.
 */
public final class JetcdInGroups implements GroupClient {
  private final JetcdUnderFaults calls;
  private final Client client;

  private JetcdInGroups(ClientAccess access) throws SSLException {
    ClientBuilder builder = Client.builder();
    if (access.dnsServer().isPresent()) {
      builder.target("dns:///" + URI.create(access.endpoints().get(0)).getAuthority());
    } else {
      builder.endpoints(access.endpoints().toArray(String[]::new));
    }
    access.user().ifPresent(user -> builder.user(bytes(user)).password(bytes(user)));
    calls = new JetcdUnderFaults(builder, access.ca());
    client = calls.client();
  }

  public static void main(String[] arguments) {
    GroupWorker.serve(JetcdInGroups::new);
  }

  @Override
  public FaultTarget calls() {
    return calls;
  }

  @Override
  public void keep(String key, Duration ttl) throws Exception {
    PutOption leased = PutOption.builder().withLeaseId(keptLease(ttl)).build();
    within(client.getKVClient().put(bytes(key), bytes(""), leased));
  }

  @Override
  public void hold(String lock, Duration ttl) throws Exception {
    within(client.getLockClient().lock(bytes(lock), keptLease(ttl)));
  }

  private long keptLease(Duration ttl) throws Exception {
    long lease = within(client.getLeaseClient().grant(ttl.toSeconds())).getID();
    client.getLeaseClient().keepAlive(lease, Observers.observer(renewal -> {}));
    return lease;
  }

  @Override
  public void close() {
    client.close();
  }
}
