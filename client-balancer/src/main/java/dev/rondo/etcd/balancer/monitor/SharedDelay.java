package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.time.Duration;
import java.util.Collection;

/**
 * The delay that all members have in common, because the cluster, the network or this process is
 * overloaded. It says nothing against any of them, and each probe would add to it.
 */
final class SharedDelay {
  private static final Duration MAX = Duration.ofSeconds(1);

  private SharedDelay() {}

  /** Returns the delay, usually that of the quickest member; zero unless there are several. */
  static Duration of(Collection<EndpointConnection> connections) {
    long quickest = Long.MAX_VALUE;

    int members = 0;
    for (EndpointConnection connection : connections) {
      if (connection.isReady() && connection.health().balanced() == null) {
        quickest = Math.min(quickest, presentNanos(connection.health()));

        members++;
      }
    }
    long nanos = Math.min(quickest, MAX.toNanos());
    return members > 1 ? Duration.ofNanos(nanos) : Duration.ZERO;
  }

  /** A member that lets a probe wait is no longer as quick as its last response was. */
  private static long presentNanos(MemberHealth health) {
    return Math.max(health.responseTime().nanos(), health.liveness().probeWaitNanos());
  }
}
