package dev.rondo.etcd.benchmarks.routine;

import dev.rondo.etcd.benchmarks.setup.FrontKind;
import dev.rondo.etcd.benchmarks.setup.FrontedCluster;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import java.time.Duration;
import java.util.Set;

/** The events of {@link RoutineBenchmark}. */
enum RoutineEvent {
  LEADER_PAUSE("the leader pauses for 1.5 s"),
  LEADER_CUT_OFF("the client is cut off from the leader"),
  CLIENT_PAUSE("the client pauses for 5.8 s"),
  SHORT_PAUSES("the leader pauses four times for 0.8 s"),
  LEADER_FROZEN("the leader is frozen five times"),
  RESTARTS("rolling restarts, three endpoints"),
  RESTARTS_ONE_ADDRESS("rolling restarts, one address"),
  LOGIN("first login, a frozen follower, three endpoints"),
  LOGIN_ONE_ADDRESS("first login, a frozen follower, one address"),
  DEAD_MEMBER("a follower is killed"),
  QUIET_CLIENT("a quiet client starts, and the leader is killed");

  private final String title;

  RoutineEvent(String title) {
    this.title = title;
  }

  FrontKind front() {
    return this == RESTARTS_ONE_ADDRESS || this == LOGIN_ONE_ADDRESS
        ? FrontKind.GATEWAY
        : FrontKind.ENDPOINTS;
  }

  boolean isRollingRestart() {
    return this == RESTARTS || this == RESTARTS_ONE_ADDRESS;
  }

  /** Starts a cluster in which this event can happen. */
  FrontedCluster startCluster(int bcryptCost) {
    EtcdClusterBuilder builder =
        EtcdBackend.any().cluster().members(3).flag("--bcrypt-cost=" + bcryptCost);
    if (this == LEADER_PAUSE || this == LEADER_CUT_OFF) {
      builder.partitionable().electionTimeout(Duration.ofMillis(2500));
    } else if (this == DEAD_MEMBER || this == QUIET_CLIENT) {
      builder.proxied();
    }
    return FrontedCluster.start(builder, Set.of(front()));
  }

  @Override
  public String toString() {
    return title;
  }
}
