package dev.rondo.etcd.benchmarks.front;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.benchmarks.failover.ClientProcess;
import dev.rondo.etcd.benchmarks.faults.ClientGroup;
import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import dev.rondo.etcd.benchmarks.front.GroupFigures.LongestCall;
import dev.rondo.etcd.benchmarks.late.Lateness;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * One fault in a new cluster, which the clients of all contestants behind all fronts meet at once.
 */
final class FrontRound {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final FrontSettings settings;
  private final FrontedCluster fronted;
  private final KvClient kv;
  private final List<RemoteGroup> groups = new ArrayList<>();

  private FrontRound(FrontSettings settings, FrontedCluster fronted, KvClient kv) {
    this.settings = settings;
    this.fronted = fronted;
    this.kv = kv;
  }

  /**
   * Runs a round.
   *
   * @param certificates for TLS and a login
   * @param length for how long a member is faulty
   */
  static Map<RemoteGroup, GroupFigures> run(
      FrontSettings settings,
      List<ClientProcess> processes,
      Optional<Certificates> certificates,
      FrontFault fault,
      Duration length)
      throws Exception {
    EtcdClusterBuilder builder = EtcdBackend.any().cluster().members(3);
    if (fault.needsPartitions()) {
      builder.partitionable();
    }
    try (FrontedCluster fronted = FrontedCluster.start(builder, certificates, settings.fronts());
        Etcd etcd = fronted.directClient();
        SteadyWriter writer = SteadyWriter.start(etcd.kv())) {
      FrontRound round = new FrontRound(settings, fronted, etcd.kv());
      round.openClients(processes);
      Map<RemoteGroup, GroupFigures> figures = round.measure(fault, length, writer);
      for (RemoteGroup group : round.groups) {
        group.close();
      }
      return figures;
    }
  }

  private void openClients(List<ClientProcess> processes) throws IOException {
    for (ClientProcess process : processes) {
      for (FrontKind front : settings.fronts()) {
        RemoteGroup group = RemoteGroup.create(process, front, "faults", fronted.access(front));
        groups.add(group);
        group.work(settings.clientsPerRole());
      }
    }
    for (RemoteGroup group : groups) {
      Polling.await(
          "an event at each watch of " + group.name(),
          PATIENCE,
          () ->
              group.heard().stream().map(event -> event.split(" ", 2)[0]).distinct().count()
                  == settings.clientsPerRole());
    }
  }

  private Map<RemoteGroup, GroupFigures> measure(
      FrontFault fault, Duration length, SteadyWriter writer) throws Exception {
    Duration settling = length.multipliedBy(3).dividedBy(8);
    Thread.sleep(settling.toMillis());
    for (RemoteGroup group : groups) {
      if (lost(ClientGroup.leases(group.name())) + lost(ClientGroup.locks(group.name())) > 0) {
        System.err.println(group.name() + " has lost leases or locks before the fault");
      }
    }
    int firstWrite = writer.next();
    long begin = System.nanoTime();
    fault.inflict(fronted, length, this::addNewcomersFor);
    List<Long> writes = writer.stop();
    Thread.sleep(settling.toMillis());
    long end = System.nanoTime();

    // First what changes with time, because stopping waits for the calls in flight.
    Map<RemoteGroup, Aftermath> aftermaths = new HashMap<>();
    for (RemoteGroup group : groups) {
      aftermaths.put(
          group,
          new Aftermath(
              Lateness.of(group.heard(), writes, firstWrite, end),
              lost(ClientGroup.leases(group.name())),
              lost(ClientGroup.locks(group.name()))));
    }
    Map<RemoteGroup, GroupFigures> figures = new LinkedHashMap<>();
    for (RemoteGroup group : groups) {
      List<TimedCall> calls =
          group.stop().stream().filter(call -> call.end() >= begin && call.start() <= end).toList();
      reportFailures(group, calls);
      Aftermath aftermath = Objects.requireNonNull(aftermaths.get(group));
      figures.put(
          group,
          new GroupFigures(
              waits(calls, CalledOperation.READ),
              waits(calls, CalledOperation.WRITE),
              aftermath.events(),
              aftermath.lostLeases(),
              aftermath.lostLocks(),
              LongestCall.of(group.firstReads())));
    }
    return figures;
  }

  private record Aftermath(Lateness events, int lostLeases, int lostLocks) {}

  /** Waits for {@code time}. In its second quarter, it opens new clients one by one. */
  private void addNewcomersFor(Duration time) throws IOException, InterruptedException {
    long begin = System.nanoTime();
    long quarter = time.toNanos() / 4;
    int count = settings.clientsPerRole() * groups.size();
    for (int i = 0; i < count; i++) {
      sleepUntil(begin + quarter + quarter * i / count);
      groups.get(i % groups.size()).addNewcomer();
    }
    sleepUntil(begin + time.toNanos());
  }

  private static void sleepUntil(long nanoTime) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(nanoTime - System.nanoTime());
  }

  /** Each holder has created one key with this prefix, and none creates it again. */
  private int lost(String prefix) {
    return settings.clientsPerRole() - (int) kv.get(KeyRange.prefix(prefix)).count();
  }

  private static LongestCall waits(List<TimedCall> calls, CalledOperation operation) {
    return LongestCall.of(calls.stream().filter(call -> call.operation() == operation).toList());
  }

  private void reportFailures(RemoteGroup group, List<TimedCall> calls) throws IOException {
    if (settings.showsFailures() && !calls.stream().allMatch(TimedCall::hasSucceeded)) {
      group.lastFailures().stream()
          .distinct()
          .forEach(line -> System.err.println(group.name() + ": " + line));
    }
  }
}
