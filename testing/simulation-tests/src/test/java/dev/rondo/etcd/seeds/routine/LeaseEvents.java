package dev.rondo.etcd.seeds.routine;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.lease.AsyncLeaseClient;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.Addressing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Events that a client with hundreds of leases outlasts without losing one. */
final class LeaseEvents {

  private final SimulatedCluster cluster;
  private final SimulatedMember leader;
  private final SimulatedProcess process;
  private final Etcd etcd;
  private final List<KeptLease> leases;

  private LeaseEvents(RoutineRun run, int maxLeases, Duration ttl) {
    EventLoop loop = run.loop;
    cluster = run.startCluster(/* needsLogins= */ false);
    leader = cluster.leader();
    process = run.newProcess(cluster);
    etcd = run.connect(process);
    AsyncLeaseClient client = etcd.leases().async();
    List<CompletableFuture<KeptLease>> grants = new ArrayList<>();
    for (int left = loop.random().nextInt(maxLeases / 2, maxLeases); left >= 0; left--) {
      grants.add(client.keep(ttl));
      cluster.advance(ttl.dividedBy(maxLeases));
    }
    leases = grants.stream().map(cluster::await).toList();
    cluster.advance(loop.millis(5_000, 8_000));
  }

  static void leaderPauses(RoutineRun run) {
    var given = new LeaseEvents(run, 700, ofSeconds(6));
    SimulatedProcess writer = run.newProcess(given.cluster);
    AsyncKvClient kv =
        run.connect(writer, run.loop.oneOf(List.of(PickPolicy.values()))).kv().async();
    run.callSteadily(writer, run.loop.millis(50, 300), () -> kv.put("key", "value"));
    given.cluster.members().forEach(member -> member.fixElectionTimeout(25));

    for (int left = run.loop.random().nextInt(4); left >= 0; left--) {
      given.cluster.advance(run.loop.millis(2_000, 4_000));
      given.leader.freeze();
      given.cluster.advance(run.loop.millis(700, 2_300));
      given.leader.heal();
    }

    given.checkRecovery();
  }

  static void leaderIsOutOfReach(RoutineRun run) {
    var given = new LeaseEvents(run, 700, ofSeconds(6));

    given.process.link(given.leader).block();
    given.cluster.advance(run.loop.millis(10_000, 60_000));
    given.process.link(given.leader).heal();
    if (given.process.front().kind() != Addressing.ENDPOINTS) {
      given.cluster.runUntil(
          "the search has found the leader",
          () -> given.etcd.connection().endpoints().get(0).members().size() == 3);
    }

    given.checkRecovery();
  }

  static void clientPauses(RoutineRun run) {
    var given = new LeaseEvents(run, 50, ofSeconds(10));

    given.process.pause();
    given.cluster.advance(run.loop.millis(5_800, 6_200));
    given.process.resume();

    given.checkRecovery();
  }

  static void leaderIgnoresRenewals(RoutineRun run) {
    var given = new LeaseEvents(run, 300, ofSeconds(6));

    given.leader.load().setIgnoresRenewals(true);
    given.cluster.advance(ofSeconds(6));
    int before = given.leader.renewals();
    given.cluster.advance(ofSeconds(20));

    assertThat(given.leader.renewals() - before)
        .as("renewals that the leader has ignored")
        .isLessThanOrEqualTo(4);
    given.leader.load().setIgnoresRenewals(false);
    given.checkRecovery();
  }

  static void leaderChangesEachSecond(RoutineRun run) {
    var given = new LeaseEvents(run, 300, ofSeconds(6));
    int before = renewals(given.cluster.members());

    for (int second = 0; second < 20; second++) {
      given.cluster.consensus().elect(run.loop.oneOf(given.cluster.followers()));
      given.cluster.advance(ofSeconds(1));
    }

    assertThat(renewals(given.cluster.members()) - before)
        .as("renewals, of which each lease needs up to 14")
        .isLessThan(14 * given.leases.size());
    given.checkRecovery();
  }

  private void checkRecovery() {
    cluster.advance(ofSeconds(15));
    int before = renewals(cluster.followers());
    cluster.advance(ofSeconds(4));

    assertThat(leases.stream().filter(lease -> !lease.isAlive()).count())
        .as("lost leases")
        .isZero();
    assertThat(renewals(cluster.followers()) - before).as("renewals at followers").isZero();
  }

  private static int renewals(List<SimulatedMember> members) {
    return members.stream().mapToInt(SimulatedMember::renewals).sum();
  }
}
