package dev.rondo.etcd.benchmarks.routine;

import dev.rondo.etcd.benchmarks.setup.MemberMetrics;
import dev.rondo.etcd.benchmarks.setup.RemoteGroup;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Counts the requests of a client that logs in, reads one key, and then only keeps a watch and a
 * lease. The count is taken for the first 10 s, and for the 10 s after the leader's death.
 */
final class QuietClientScenario {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final RoutineTurn turn;
  private final EtcdCluster cluster;

  QuietClientScenario(RoutineTurn turn) {
    this.turn = turn;
    this.cluster = turn.fronted().cluster();
  }

  void run() throws IOException, InterruptedException {
    turn.fronted().requireLogin();
    EtcdMember leader = cluster.awaitLeader();
    List<EtcdMember> followers = cluster.followers();

    long before = requests(cluster.members());
    RemoteGroup client = turn.open(1);
    client.connect();
    long start = System.nanoTime();
    client.watch();
    client.keep(RoutineTurn.TTL);
    TimeUnit.NANOSECONDS.sleep(start + PERIOD_NANOS - System.nanoTime());
    turn.report("requests in the first 10 s", requests(cluster.members()) - before);

    before = requests(followers);
    long connects = leader.proxy().accepted();
    leader.kill();
    TimeUnit.NANOSECONDS.sleep(PERIOD_NANOS);
    turn.report("requests in the 10 s after the leader's death", requests(followers) - before);
    turn.report("connects in those 10 s", leader.proxy().accepted() - connects);
  }

  /** Leaves out the put with which the client attaches a key to its lease. */
  private static long requests(List<EtcdMember> members) {
    double sum = 0;
    for (EtcdMember member : members) {
      var byMethod =
          new MemberMetrics(member.metrics())
              .sumsBy("grpc_server_msg_received_total", "grpc_method");
      for (var method : byMethod.entrySet()) {
        sum += method.getKey().equals("Put") ? 0 : method.getValue();
      }
    }
    return Math.round(sum);
  }
}
