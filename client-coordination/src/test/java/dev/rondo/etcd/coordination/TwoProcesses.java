package dev.rondo.etcd.coordination;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.network.NetworkLink;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;

/**
 * Base class for tests in which two processes coordinate through a simulated cluster. Tests can
 * inject faults into the first process.
 */
abstract class TwoProcesses {
  /** Long enough for a few round trips, each of which includes a commit. */
  static final Duration MOMENT = ofMillis(100);

  /** The TTL of the default session, which the locks and elections of one client share. */
  static final Duration TTL = ofSeconds(10);

  static final Duration FOREVER = ofMinutes(5);

  final SimulatedCluster cluster = new SimulatedCluster(1);
  final SimulatedProcess process = cluster.newProcess();
  final Connection connection = cluster.connect(process, Connection.builder());
  final CoordinationClient first = CoordinationClient.over(connection);
  final CoordinationClient second = CoordinationClient.over(cluster.connect());
  final KvClient kv = KvClient.over(cluster.connect());

  @AfterEach
  void close() {
    cluster.close();
  }

  void cutOffFirst() {
    process.links().forEach(NetworkLink::block);
  }

  /**
   * Starts to acquire the lock, and returns the future once the contender has joined the lock's
   * queue.
   */
  CompletableFuture<HeldLock> queueFor(Lock lock) {
    CompletableFuture<HeldLock> attempt = lock.acquireAsync(FOREVER);
    cluster.advance(MOMENT);
    return attempt;
  }
}
