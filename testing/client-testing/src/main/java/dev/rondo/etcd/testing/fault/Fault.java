package dev.rondo.etcd.testing.fault;

import dev.rondo.etcd.testing.Patience;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.etcd.PeerLink;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** What can happen to one member of a real cluster, for all tests and benchmarks. */
public enum Fault {
  /** SIGKILL, and a start with the same data at the end. */
  KILLED("is killed"),
  /** SIGTERM, so that a leader hands over, and a start with the same data at the end. */
  STOPPED("is stopped"),
  /** SIGSTOP, and SIGCONT at the end: connections stay open, and nothing responds. */
  FROZEN("is frozen"),
  /** Frozen, and at the end killed and started: the requests that it got meanwhile are lost. */
  CRASHED("hangs and then crashes"),
  /** Its links to the other members are cut. Clients still reach it. */
  ISOLATED("is isolated"),
  /** All data between it and its clients is withheld. It keeps its peers. */
  CUT_OFF("is cut off from its clients"),
  /** The connections of its clients are reset, at the beginning and at the end. */
  DISCONNECTED("loses its connections"),
  /** A round trip to its clients takes 30 ms longer. */
  LATE("answers 30 ms late"),
  /** A round trip to its clients takes 150 ms longer. */
  VERY_LATE("answers 150 ms late"),
  /** Like a container at its CPU limit. */
  THROTTLED("runs 40 ms of every 200"),
  /** A round trip to its peers takes 30 ms longer. */
  FAR_FROM_PEERS("is 30 ms from its peers"),
  /** Only for a follower: its link from the leader slows down in steps. */
  BEHIND("applies 2 s late"),
  /** {@code strace} holds each {@code fdatasync}. Only for local processes of etcd. */
  HUNG_DISK("has a hung disk");

  private static final Duration LAG_STEP = Duration.ofMillis(400);
  private static final int LAG_STEPS = 5;

  private final String title;

  Fault(String title) {
    this.title = title;
  }

  /** Returns a builder of three members that can have all these faults. */
  public static EtcdClusterBuilder cluster(EtcdBackend backend, Fault... faults) {
    EtcdClusterBuilder builder = backend.cluster().members(3);
    for (Fault fault : faults) {
      switch (fault) {
        case ISOLATED, FAR_FROM_PEERS, BEHIND -> builder.partitionable();
        case CUT_OFF, DISCONNECTED, LATE, VERY_LATE -> builder.proxied();
        case HUNG_DISK -> {
          if (backend.version().isAtLeast(3, 5)) {
            builder.flag("--unsafe-no-fsync=false");
          }
        }
        case KILLED, STOPPED, FROZEN, CRASHED, THROTTLED -> {}
      }
    }
    return builder;
  }

  /** Returns whether the connections of clients stay open, so that they get no sign of it. */
  public boolean isSilent() {
    return !List.of(KILLED, STOPPED, DISCONNECTED).contains(this);
  }

  /** Begins this fault at a member of the cluster. */
  public ActiveFault begin(EtcdCluster cluster, EtcdMember member) {
    return switch (this) {
      case KILLED -> between(member::kill, member::restart);
      case STOPPED -> between(member::stop, member::restart);
      case FROZEN -> between(member::pause, member::resume);
      case CRASHED -> between(member::pause, member::restart);
      case ISOLATED -> between(member::isolate, member::heal);
      case CUT_OFF -> between(member.proxy()::blackhole, member.proxy()::heal);
      case DISCONNECTED -> between(member.proxy()::cut, member.proxy()::cut);
      case LATE -> between(() -> member.delayClients(Duration.ofMillis(30)), member.proxy()::heal);
      case VERY_LATE ->
          between(() -> member.delayClients(Duration.ofMillis(150)), member.proxy()::heal);
      case THROTTLED ->
          between(
              () -> member.throttle(Duration.ofMillis(40), Duration.ofMillis(200)),
              member::unthrottle);
      case FAR_FROM_PEERS -> between(() -> member.delayPeers(Duration.ofMillis(30)), member::heal);
      case BEHIND -> fallBehind(cluster.link(cluster.leader(), member));
      case HUNG_DISK -> new SlowDisk(member, Duration.ofMinutes(10));
    };
  }

  private static ActiveFault between(Runnable begin, ActiveFault end) {
    begin.run();
    return end;
  }

  /** The delay grows by steps, or the follower would give up its leader. */
  private static ActiveFault fallBehind(PeerLink fromLeader) {
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    for (int step = 0; step < LAG_STEPS; step++) {
      Duration delay = LAG_STEP.multipliedBy(step + 1L);
      var unused =
          timer.schedule(
              () -> fromLeader.delay(delay), step * LAG_STEP.toMillis(), TimeUnit.MILLISECONDS);
    }
    return () -> {
      timer.shutdownNow();
      // A step that is running would delay the link again.
      Polling.await("the end of the last step", Patience.PATIENCE, timer::isTerminated);
      fromLeader.heal();
    };
  }

  /** Returns the rest of a sentence about the member, such as "is frozen". */
  @Override
  public String toString() {
    return title;
  }
}
