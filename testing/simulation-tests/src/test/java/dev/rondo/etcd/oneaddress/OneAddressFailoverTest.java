package dev.rondo.etcd.oneaddress;

import static dev.rondo.etcd.oneaddress.FaultyCluster.longest;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.oneaddress.FaultyCluster.Fault;
import dev.rondo.etcd.oneaddress.IdleApplication.Role;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.Addressing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares on simulated time what faults cost with one address and with three endpoints. */
class OneAddressFailoverTest {
  private static final Duration MARGIN = ofMillis(300);

  @ParameterizedTest(name = "{0}, of the leader: {1}, with a login: {2}")
  @CsvSource({
    "KILLED, false, false",
    "FROZEN, false, true",
    "ISOLATED, false, false",
    "BEHIND, false, false",
    "HUNG_DISK, false, false",
    "KILLED, true, false",
    "FROZEN, true, false",
    "ISOLATED, true, true"
  })
  void aDnsNameOrTcpLoadBalancerFailsOverAsFastAsThreeEndpointsInRepeatedFaults(
      Fault fault, boolean isLeader, boolean hasLogin) {
    try (var faulty = new FaultyCluster(1, hasLogin)) {
      List<IdleApplication> direct = faulty.start(Addressing.ENDPOINTS, 4);
      List<IdleApplication> others = new ArrayList<>(faulty.start(Addressing.NAME, 2));
      others.addAll(faulty.start(Addressing.CONNECTIONS, 3));
      faulty.settle();

      for (int round = 0; round < 2; round++) {
        faulty.strike(
            fault, isLeader ? faulty.cluster.leader() : faulty.cluster.followers().get(round));
      }

      faulty.assertNothingLost(others);
      for (Role role : List.of(Role.GET, Role.LIST, Role.WRITE)) {
        assertThat(longest(others, role))
            .as("%s", role)
            .isLessThan(longest(direct, role).plus(MARGIN));
      }
      // the moment in the heartbeat decides, so the bound is that of three endpoints
      assertThat(longest(others, Role.WATCH)).isLessThan(ofMillis(1_450));
    }
  }

  @ParameterizedTest(name = "{0}, with a login: {1}")
  @CsvSource({
    "KILLED, false",
    "FROZEN, false",
    "FROZEN, true",
    "ISOLATED, true",
    "BEHIND, false",
    "HUNG_DISK, false"
  })
  void aFaultyFollowerBehindAGrpcLoadBalancerCausesOnlyShortDelays(Fault fault, boolean hasLogin) {
    try (var faulty = new FaultyCluster(1, hasLogin)) {
      List<IdleApplication> all = faulty.start(Addressing.REQUESTS, 6);
      List<IdleApplication> roundRobin = all.subList(0, 3);
      roundRobin.forEach(each -> each.processes.forEach(own -> own.front().goRound()));
      faulty.settle();
      SimulatedMember follower = faulty.cluster.followers().get(0);

      faulty.strike(fault, follower);

      faulty.assertNothingLost(all);
      assertThat(longest(all, Role.GET)).isLessThan(ofSeconds(1));
      assertThat(longest(roundRobin, Role.LIST)).isLessThan(ofMillis(1_500));
      assertThat(all)
          .flatMap(each -> each.rangeReads(follower))
          .anyMatch(read -> read.requests() > 0)
          .allSatisfy(
              read ->
                  assertThat(read.took())
                      .as("%s", read)
                      .isLessThan(timeForCopies(read.requests())));
      assertThat(longest(all, Role.WATCH)).isLessThan(ofSeconds(5));
    }
  }

  /**
   * Each request that the balancer gives to the faulty member costs the wait for the next copy. The
   * first six copies take 1.5 s, with the probes that show the fault. After those, the client backs
   * off: the time until a copy doubles with every second copy.
   */
  private static Duration timeForCopies(long copies) {
    long doublings = Math.max(0, (copies - 5) / 2);
    return copies == 0 ? MARGIN : ofMillis((200 * Math.max(6, copies)) << doublings).plus(MARGIN);
  }

  @Test
  void aRollingRestartLosesNothing() {
    try (var faulty = new FaultyCluster(1, /* hasLogin= */ false)) {
      List<IdleApplication> all =
          Stream.of(Addressing.NAME, Addressing.CONNECTIONS, Addressing.REQUESTS)
              .flatMap(front -> faulty.start(front, 3).stream())
              .toList();
      faulty.settle();

      for (SimulatedMember member : faulty.cluster.members()) {
        member.kill();
        faulty.run(ofSeconds(3));
        member.heal();
        faulty.run(ofSeconds(1));
      }

      faulty.assertNothingLost(all);
      assertThat(longest(all, Role.WATCH)).isLessThan(ofSeconds(1));
    }
  }

  @ParameterizedTest(name = "{0}, with a login: {1}")
  @CsvSource({
    "ENDPOINTS, true",
    "NAME, false",
    "NAME, true",
    "CONNECTIONS, false",
    "CONNECTIONS, true"
  })
  void aClientThatStartsDuringAFaultWorksWithinTwoSeconds(Addressing front, boolean hasLogin) {
    for (Fault fault : Fault.values()) {
      try (var faulty = new FaultyCluster(1, hasLogin)) {
        SimulatedMember follower = faulty.cluster.followers().get(0);
        fault.begin(follower);

        for (int client = 0; client < 15; client++) {
          SimulatedProcess process = faulty.cluster.newProcess(front);
          try (Connection connection = process.connect(faulty.builder())) {
            CompletableFuture<?> read = KvClient.over(connection).async().get("key");

            faulty.cluster.loop().runUntil(read::isDone, ofSeconds(2));
            // decisions/one-address.md, DNS names and L4 load balancers: by chance, all six
            // connections of a start may reach the faulty member
            if (front == Addressing.CONNECTIONS && process.link(follower).connections() >= 6) {
              process.front().offer(List.of(faulty.cluster.leader()));
              faulty.cluster.loop().runUntil(read::isDone, ofSeconds(4));
            }
            assertThat(read).as("the first read while a member is %s", fault).isCompleted();
          }
        }
      }
    }
  }

  /**
   * An L7 load balancer that chooses at random may send so many requests in a row to the same
   * member that the client does not recognize it. That happens in about 3 of 1,000 starts.
   */
  @ParameterizedTest
  @EnumSource(Fault.class)
  void almostEveryClientThatStartsDuringAFaultBehindAnL7BalancerWorksWithinTwoSeconds(Fault fault) {
    int late = 0;
    try (var faulty = new FaultyCluster(1, /* hasLogin= */ false)) {
      fault.begin(faulty.cluster.followers().get(0));

      for (int client = 0; client < 300; client++) {
        SimulatedProcess process = faulty.cluster.newProcess(Addressing.REQUESTS);
        try (Connection connection = process.connect(faulty.builder())) {
          CompletableFuture<?> read = KvClient.over(connection).async().get("key");
          late += faulty.cluster.loop().runUntil(read::isDone, ofSeconds(2)) ? 0 : 1;
          faulty.cluster.await(read);
        }
      }
    }

    assertThat(late).as("late clients out of 300").isLessThanOrEqualTo(3);
  }
}
