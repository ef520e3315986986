package dev.rondo.etcd.benchmarks.rondo;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.faults.ClientAccess;
import dev.rondo.etcd.benchmarks.faults.FaultTarget;
import dev.rondo.etcd.benchmarks.faults.GroupClient;
import dev.rondo.etcd.benchmarks.faults.GroupWorker;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;

/** {@link RondoUnderFaults} as one of many clients in a process. */
public final class RondoInGroups implements GroupClient {
  private final RondoUnderFaults calls;

  private RondoInGroups(ClientAccess access) {
    ConnectionBuilder<Connection> builder = Connection.builder();
    if (Boolean.getBoolean(Contestant.WRITES_EXACTLY_ONCE)) {
      builder.exactlyOnce();
    }
    access.dnsServer().ifPresent(builder::dnsServers);
    access.user().ifPresent(user -> builder.user(user, user));
    calls = new RondoUnderFaults(builder, access.endpoints(), access.ca());
  }

  public static void main(String[] arguments) {
    GroupWorker.serve(RondoInGroups::new);
  }

  @Override
  public FaultTarget calls() {
    return calls;
  }

  @Override
  public void keep(String key, Duration ttl) {
    Connection connection = calls.connection();
    KeptLease lease = LeaseClient.over(connection).keep(ttl);
    KvClient.over(connection).put(key, "", put -> put.lease(lease.id()));
  }

  @Override
  public void hold(String lock, Duration ttl) {
    var unused =
        CoordinationClient.over(calls.connection())
            .withTtl(ttl)
            .lock(lock)
            .acquire(FaultTarget.LIMIT);
  }

  @Override
  public void close() {
    calls.connection().close();
  }
}
