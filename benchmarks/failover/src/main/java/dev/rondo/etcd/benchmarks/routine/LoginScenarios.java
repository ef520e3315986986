package dev.rondo.etcd.benchmarks.routine;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.benchmarks.faults.CallPace;
import dev.rondo.etcd.benchmarks.faults.ClientGroup;
import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import dev.rondo.etcd.benchmarks.setup.MemberMetrics;
import dev.rondo.etcd.benchmarks.setup.RemoteGroup;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The routine events of clients that log in with a password. */
final class LoginScenarios {
  private static final Duration SETTLING = Duration.ofSeconds(5);
  private static final Duration WRITE_INTERVAL = Duration.ofSeconds(10); // of each client

  private final RoutineTurn turn;
  private final EtcdCluster cluster;

  LoginScenarios(RoutineTurn turn) {
    this.turn = turn;
    this.cluster = turn.fronted().cluster();
  }

  /** Freezes a follower after the clients have connected, and before their first calls. */
  void freezeFollower() throws IOException, InterruptedException {
    int clients = 9;
    Duration interval = Duration.ofMillis(200);
    turn.fronted().requireLogin();
    turn.warmUp();
    RemoteGroup group = turn.open(clients);
    Thread.sleep(2000);

    cluster.followers().get(0).pause();
    group.call(CalledOperation.READ, CallPace.every(interval));
    Thread.sleep(interval.multipliedBy(clients).minus(interval.dividedBy(2)).toMillis());

    turn.reportCalls(group.stop());
  }

  void restartMembers(int clients, int rounds) throws IOException, InterruptedException {
    turn.fronted().requireLogin();
    RemoteGroup group = turn.open(clients);
    group.keep(RoutineTurn.TTL);
    group.hold(RoutineTurn.TTL);
    group.watch();
    group.call(CalledOperation.WRITE, CallPace.every(WRITE_INTERVAL.dividedBy(clients)));
    Thread.sleep(SETTLING.toMillis());

    int members = cluster.members().size();
    int restarts = rounds * members;
    double logins = 0;
    for (int i = 0; i < restarts; i++) {
      // A restart resets the metrics, but every member applies every login.
      EtcdMember witness = cluster.member((i + 1) % members);
      double before = appliedLogins(witness);
      restart(cluster.member(i % members));
      logins += appliedLogins(witness) - before;
    }

    List<TimedCall> calls = group.stop();
    turn.reportCalls(calls);
    turn.report("calls over 3 s", calls.stream().filter(call -> call.seconds() > 3).count());
    turn.reportDecimal("logins for each client and restart", logins / clients / restarts);
    turn.report("lost watches", clients - liveWatches(group));
    turn.report("lost leases", clients - turn.count(ClientGroup.leases(group.name())));
    turn.report("lost locks", clients - turn.count(ClientGroup.locks(group.name())));
  }

  private static void restart(EtcdMember member) throws InterruptedException {
    member.stop();
    member.restart();
    member.awaitApplied();
    Thread.sleep(SETTLING.toMillis());
  }

  private static double appliedLogins(EtcdMember member) {
    return new MemberMetrics(member.metrics())
        .sumsBy("etcd_server_apply_duration_seconds_count", "op")
        .getOrDefault("Authenticate", 0.0);
  }

  /** Changes the watched key for the first time, and returns how many watches report that. */
  private long liveWatches(RemoteGroup group) throws IOException, InterruptedException {
    try (Etcd etcd = turn.fronted().directClient()) {
      etcd.kv().put(ClientGroup.sharedKey(0), "changed");
    }
    Thread.sleep(RoutineTurn.TTL.toMillis()); // also lets abandoned leases expire
    return group.liveWatches();
  }
}
