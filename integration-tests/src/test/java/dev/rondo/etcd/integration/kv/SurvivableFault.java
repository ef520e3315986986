package dev.rondo.etcd.integration.kv;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.SharedCluster;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.TcpProxy.Direction;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A fault that leaves a quorum. That of a member lasts until all clients have made progress without
 * it.
 */
enum SurvivableFault {
  LEADER_KILLED,
  FOLLOWER_KILLED,
  LEADER_FROZEN,
  FOLLOWER_FROZEN,
  LEADER_ISOLATED,
  FOLLOWER_ISOLATED,
  LEADER_RESTARTED,
  CONNECTIONS_CUT,
  RESPONSES_LOST,
  ENDPOINTS_SWAPPED;

  /** The timeout for clients, which even a very busy machine does not reach. */
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** Starts a cluster for these faults, which elects quickly. */
  static SharedCluster cluster(EtcdBackend backend) {
    return new SharedCluster(
        backend,
        backend
            .cluster()
            .members(3)
            .partitionable()
            .heartbeat(Duration.ofMillis(50))
            .electionTimeout(Duration.ofMillis(400))
            .start());
  }

  /** Returns connections with exactly-once writes, and all pick policies in turn. */
  static List<Connection> connections(EtcdCluster cluster, int count) {
    PickPolicy[] policies = PickPolicy.values();
    return IntStream.range(0, count)
        .mapToObj(
            i ->
                Connection.builder()
                    .endpoints(cluster.endpoints())
                    .policy(policies[i % policies.length])
                    .calls(call -> call.timeout(TIMEOUT))
                    .exactlyOnce()
                    .build())
        .toList();
  }

  /**
   * Begins and ends this fault. The cluster must be healthy before, and may not be so at once after
   * it.
   */
  void inflict(
      EtcdCluster cluster, List<Connection> connections, ClientRounds load, Random random) {
    EtcdMember leader = cluster.awaitLeader();
    EtcdMember follower =
        cluster.member((cluster.members().indexOf(leader) + 1 + random.nextInt(2)) % 3);
    switch (this) {
      case LEADER_KILLED -> during(load, leader::kill, leader::restart);
      case FOLLOWER_KILLED -> during(load, follower::kill, follower::restart);
      case LEADER_FROZEN -> during(load, leader::pause, leader::resume);
      case FOLLOWER_FROZEN -> during(load, follower::pause, follower::resume);
      case LEADER_ISOLATED -> during(load, leader::isolate, leader::heal);
      case FOLLOWER_ISOLATED -> during(load, follower::isolate, follower::heal);
      case LEADER_RESTARTED -> {
        during(load, leader::stop, leader::restart);
        cluster.awaitHealthy(TIMEOUT);
      }
      case CONNECTIONS_CUT -> cut(cluster, random, proxy -> {});
      case RESPONSES_LOST -> cut(cluster, random, proxy -> proxy.withhold(Direction.TO_CLIENT));
      case ENDPOINTS_SWAPPED -> {
        for (List<String> endpoints :
            List.of(
                List.of(follower.endpoint()), List.of(leader.endpoint()), cluster.endpoints())) {
          connections.forEach(connection -> connection.replaceEndpoints(endpoints));
          load.awaitRound();
        }
      }
    }
    load.awaitRound();
  }

  private static void during(ClientRounds load, Runnable begin, Runnable end) {
    begin.run();
    try {
      load.awaitRound();
      load.awaitRound(); // has begun after the fault
    } finally {
      end.run();
    }
  }

  /** Cuts connections at random moments of their calls. */
  private static void cut(EtcdCluster cluster, Random random, Consumer<TcpProxy> before) {
    for (int i = 0; i < 12; i++) {
      TcpProxy proxy = cluster.member(random.nextInt(3)).proxy();
      before.accept(proxy);
      Sleep.of(Duration.ofMillis(1 + random.nextInt(40)));
      proxy.cut();
      proxy.heal();
    }
  }
}
