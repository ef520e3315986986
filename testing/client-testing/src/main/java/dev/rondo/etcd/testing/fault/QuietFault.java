package dev.rondo.etcd.testing.fault;

import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.etcd.PeerLink;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The faults of a follower that its clients get no sign of: watches just receive nothing. */
public enum QuietFault {
  FROZEN("is frozen"),
  ISOLATED("has lost its peers"),
  BEHIND("applies 2 s late"),
  HUNG_DISK("has a hung disk");

  private static final Duration STEP = Duration.ofMillis(400);

  private final String title;

  QuietFault(String title) {
    this.title = title;
  }

  /** Starts three members that can have this fault. */
  public EtcdCluster startCluster(EtcdBackend backend) {
    EtcdClusterBuilder builder = backend.cluster().members(3);
    if (this == ISOLATED || this == BEHIND) {
      builder.partitionable();
    }
    if (this == HUNG_DISK && backend.version().isAtLeast(3, 5)) {
      builder.flag("--unsafe-no-fsync=false");
    }
    return builder.start();
  }

  /**
   * Begins the fault, which lasts until the cluster is closed.
   *
   * @return to be closed before the cluster
   */
  public AutoCloseable begin(EtcdCluster cluster, EtcdMember follower) {
    switch (this) {
      case FROZEN -> follower.pause();
      case ISOLATED -> follower.isolate();
      case BEHIND -> {
        return fallBehind(cluster.link(cluster.leader(), follower));
      }
      case HUNG_DISK -> {
        return new SlowDisk(follower, Duration.ofMinutes(10));
      }
    }
    return () -> {};
  }

  /** The delay grows by steps, or the follower would give up its leader. */
  private static AutoCloseable fallBehind(PeerLink fromLeader) {
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    for (int step = 0; step < 5; step++) {
      Duration delay = STEP.multipliedBy(step + 1L);
      var unused =
          timer.schedule(
              () -> fromLeader.delay(delay), step * STEP.toMillis(), TimeUnit.MILLISECONDS);
    }
    return timer::shutdownNow;
  }

  @Override
  public String toString() {
    return title;
  }
}
