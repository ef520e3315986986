package dev.rondo.etcd.balancer.routing;

import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/** Chooses one of several suitable connections. Thread-safe. */
@FunctionalInterface
public interface PickStrategy {
  /** Returns one of {@code connections}, which must not be empty. */
  EndpointConnection choose(List<EndpointConnection> connections);

  /**
   * Returns a new strategy for a pick policy. Several policies share a strategy, and differ in
   * which connections {@link PickTargets} offers to it.
   */
  static PickStrategy of(PickPolicy policy, Scheduler scheduler) {
    return switch (policy) {
      case LEAST_BUSY -> leastBusyOfTwo(scheduler);
      case ROUND_ROBIN, LEADER_FIRST, LEADER_FOR_WRITES, QUICKEST -> roundRobin(scheduler);
    };
  }

  /**
   * Returns a round-robin strategy. All pickers of a channel share its cursor, so that a new picker
   * does not favour the first connection. The cursor starts at a random position, so that the
   * instances of an application do not all send their watches to the same member.
   */
  static PickStrategy roundRobin(Scheduler scheduler) {
    AtomicInteger cursor = new AtomicInteger(scheduler.random().nextInt());
    return connections ->
        connections.get(Math.floorMod(cursor.getAndIncrement(), connections.size()));
  }

  /**
   * Returns a strategy that selects two connections at random and uses the one with fewer attempts
   * in flight.
   */
  static PickStrategy leastBusyOfTwo(Scheduler scheduler) {
    return connections -> {
      RandomGenerator random = scheduler.random();
      int size = connections.size();
      int index = random.nextInt(size);
      EndpointConnection one = connections.get(index);
      EndpointConnection other =
          connections.get((index + 1 + random.nextInt(Math.max(1, size - 1))) % size);
      return one.inFlight() <= other.inFlight() ? one : other;
    };
  }
}
