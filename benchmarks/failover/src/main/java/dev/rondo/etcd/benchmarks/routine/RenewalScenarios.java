package dev.rondo.etcd.benchmarks.routine;

import dev.rondo.etcd.benchmarks.faults.ClientGroup;
import dev.rondo.etcd.benchmarks.setup.MemberMetrics;
import dev.rondo.etcd.benchmarks.setup.RemoteGroup;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The routine events of a client that keeps many leases. */
final class RenewalScenarios {
  private static final Duration ROUND_TRIP = Duration.ofMillis(10);
  private static final Duration OBSERVATION = Duration.ofSeconds(30);

  /** Every client renews a lease within this time. */
  private static final Duration RENEWAL_PERIOD = RoutineTurn.TTL.dividedBy(2);

  private final RoutineTurn turn;
  private final EtcdCluster cluster;

  RenewalScenarios(RoutineTurn turn) {
    this.turn = turn;
    this.cluster = turn.fronted().cluster();
  }

  void pauseLeader(int leases) throws IOException, InterruptedException {
    EtcdMember leader = cluster.leader();
    disturbLeader(leases, leader::pause, Duration.ofMillis(1500), leader::resume);
  }

  void cutOffLeader(int leases, Duration length) throws IOException, InterruptedException {
    TcpProxy proxy = cluster.leader().proxy();
    disturbLeader(leases, proxy::blackhole, length, proxy::heal);
  }

  void pauseClient() throws IOException, InterruptedException {
    int leases = 50;
    RemoteGroup client = keep(leases);
    Thread.sleep(RENEWAL_PERIOD.toMillis());

    client.process().pause(Duration.ofMillis(5800));

    Thread.sleep(RoutineTurn.TTL.toMillis());
    reportLost(client, leases);
  }

  private void disturbLeader(int leases, Runnable begin, Duration length, Runnable end)
      throws IOException, InterruptedException {
    long term = turn.raftTerm();
    List<EtcdMember> followers = cluster.followers();
    RemoteGroup client = keep(leases);
    cluster.members().forEach(member -> member.delayPeers(ROUND_TRIP));
    long before = renewals(followers);
    Thread.sleep(RENEWAL_PERIOD.toMillis());
    turn.report("renews before at", renewals(followers) == before ? "the leader" : "a follower");

    begin.run();
    Thread.sleep(length.toMillis());
    end.run();

    turn.reportDecimal("until no follower gets renewals, s", secondsToLastRenewal(followers));
    reportLost(client, leases);
    turn.report("elections", turn.raftTerm() - term);
  }

  /** Spreads the grants over a period, so that an event meets leases of every age. */
  private RemoteGroup keep(int leases) throws IOException, InterruptedException {
    RemoteGroup client = turn.open(1);
    for (int i = 0; i < leases; i++) {
      client.keep(RoutineTurn.TTL);
      Thread.sleep(RENEWAL_PERIOD.toMillis() / leases);
    }
    return client;
  }

  /** Returns infinity if renewals still arrive at the end of the observation. */
  private static double secondsToLastRenewal(List<EtcdMember> members) throws InterruptedException {
    long start = System.nanoTime();
    long end = start + OBSERVATION.toNanos();
    long lastChange = start;
    long seen = renewals(members);
    while (System.nanoTime() < end) {
      Thread.sleep(1000);
      long current = renewals(members);
      if (current != seen) {
        seen = current;
        lastChange = System.nanoTime();
      }
    }
    return end - lastChange < RENEWAL_PERIOD.toNanos()
        ? Double.POSITIVE_INFINITY
        : (lastChange - start) / 1e9;
  }

  private static long renewals(List<EtcdMember> members) {
    return members.stream()
        .map(member -> new MemberMetrics(member.metrics()))
        .map(metrics -> metrics.sumsBy("grpc_server_msg_received_total", "grpc_method"))
        .mapToLong(received -> received.getOrDefault("LeaseKeepAlive", 0.0).longValue())
        .sum();
  }

  private void reportLost(RemoteGroup client, int leases) {
    turn.report(
        "lost of " + leases + " leases", leases - turn.count(ClientGroup.leases(client.name())));
  }
}
