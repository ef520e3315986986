package dev.rondo.etcd.benchmarks.fleet;

import dev.rondo.etcd.benchmarks.Child;
import dev.rondo.etcd.benchmarks.instances.WorkerUsage;
import dev.rondo.etcd.testing.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Leads one fleet through its phases. */
final class FleetTurn {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final FleetSettings settings;
  private final FleetCluster cluster;
  private final FleetOperator operator;
  private final Child worker;
  private final int size;

  FleetTurn(
      FleetSettings settings,
      FleetCluster cluster,
      FleetOperator operator,
      Child worker,
      int size) {
    this.settings = settings;
    this.cluster = cluster;
    this.operator = operator;
    this.worker = worker;
    this.size = size;
  }

  /** Starts the first client, or all would wait while their shared event loops load classes. */
  void warmUp() {
    worker.tell("start 1");
    Polling.await("the first client", settings.limit, () -> areAtWork(1, FleetPhase.START));
  }

  PhaseFigures measure(FleetPhase phase) throws IOException, InterruptedException {
    ClusterReading etcdBefore = cluster.read();
    WorkerUsage before = usage();
    long metered = System.nanoTime();
    begin(phase);
    long start = System.nanoTime();
    if (phase.isFault()) {
      operator.mark(phase);
    }
    Duration marked = since(start);
    List<Double> readMillis =
        phase == FleetPhase.READS ? operator.readFor(settings.leastLength(phase)) : List.of();
    Optional<Duration> atWork = awaitEnd(phase, start);
    ClusterReading etcd = cluster.read().since(etcdBefore);
    WorkerUsage after = usage();
    return new PhaseFigures(
        since(metered),
        marked,
        atWork,
        operator.takeLosses(),
        etcd,
        after.cpu().minus(before.cpu()),
        after.peakThreads(),
        readMillis);
  }

  private void begin(FleetPhase phase) throws InterruptedException {
    switch (phase) {
      case START -> worker.tell("start " + size);
      case IDLE, READS -> {}
      case LEADER -> cluster.killLeader();
      case RESTART -> cluster.restart();
    }
  }

  /** Returns from when on all clients were at work. A lease that expires later moves that time. */
  private Optional<Duration> awaitEnd(FleetPhase phase, long start)
      throws IOException, InterruptedException {
    Optional<Duration> atWork = Optional.empty();
    while (true) {
      atWork = areAtWork(size, phase) ? Optional.of(atWork.orElse(since(start))) : Optional.empty();
      Duration end = atWork.isPresent() ? settings.leastLength(phase) : settings.limit;
      if (since(start).compareTo(end) >= 0) {
        return atWork;
      }
      Thread.sleep(POLL_INTERVAL.toMillis());
    }
  }

  private boolean areAtWork(int clients, FleetPhase phase) throws IOException {
    return operator.registrations() == clients
        && (phase.isIdle() || Integer.parseInt(worker.ask("confirmed " + phase)) == clients);
  }

  private WorkerUsage usage() throws IOException {
    return WorkerUsage.parse(worker.ask("usage"));
  }

  private static Duration since(long nanoTime) {
    return Duration.ofNanos(System.nanoTime() - nanoTime);
  }
}
