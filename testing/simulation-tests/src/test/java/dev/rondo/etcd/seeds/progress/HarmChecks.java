package dev.rondo.etcd.seeds.progress;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.seeds.fault.FaultEffect;
import dev.rondo.etcd.seeds.fault.FaultLog;
import dev.rondo.etcd.seeds.fault.LoggedFault;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.SimulatedFront;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Checks that one client gives up a member, or a write that it has sent there, only for a reason.
 */
public final class HarmChecks {
  /** How much later than a fault a client that runs may act on it. */
  private static final long AFTERMATH = TimeUnit.MILLISECONDS.toNanos(ManualTimes.PROBE);

  /** For how long it counts that a member has seen no leader. */
  private static final long LEADERLESS = TimeUnit.SECONDS.toNanos(3);

  /** A login in the background leaves the calls with a token from before a restore to be found. */
  private static final long OLD_TOKEN = TimeUnit.MILLISECONDS.toNanos(ManualTimes.OLD_TOKEN);

  /** gRPC waits this long before it closes a connection that the client has shut down. */
  private static final Duration CLOSE_DELAY = Duration.ofSeconds(5);

  private static final Set<String> STREAMS = Set.of("watch", "lease keep-alive");

  private final SimulatedCluster cluster;
  private final FaultLog faults;
  private final SimulatedProcess process;
  private final boolean isDistant;

  public HarmChecks(
      SimulatedCluster cluster, FaultLog faults, SimulatedProcess process, ClientLoad load) {
    this.isDistant = !load.roundTrip().isZero();
    this.cluster = cluster;
    this.faults = faults;
    this.process = process;
  }

  /** Fails the run if the client has dropped a member that responds. */
  public void checkDropped(ConnectionEvent.Disconnected event) {
    boolean wasRestored = cluster.history().wasRestoredSince(0);
    if (wasRestored && event.failure().reason().contains("came from a different cluster")) {
      // the break that a proxy has hidden until now
      faults.begin(FaultEffect.BROKEN, null, process).endAt(cluster.loop().now());
    }
    String endpoint = event.endpoint().toString();
    List<LoggedFault> met = faultsAt(endpoint, cluster.loop().now() - statusDelay(endpoint));
    boolean isByDesign =
        event.endpoint().toString().equals(SimulatedFront.RETIRED)
            || (wasRestored && event.failure().code() == Code.CLUSTER_ID_MISMATCH);
    if (!isByDesign && !explainDisconnect(met)) {
      fail("has dropped a member that responds", event, met);
    }
  }

  /** Fails the run if a stream has left a member that has had no fault. */
  public void checkMoved(ConnectionEvent.Rotated event) {
    // The reads that a watch makes have its name, and leave a member that does not know their
    // token.
    if (!STREAMS.contains(event.operation()) || event.code() == Code.INVALID_AUTH_TOKEN) {
      return;
    }
    String endpoint = event.from().toString();
    List<LoggedFault> met = faultsAt(endpoint, cluster.loop().now());
    if (mayBeOvertakenAfterOutage()
        || met.stream()
            .anyMatch(fault -> !fault.isAnyOf(FaultEffect.LOGIN, FaultEffect.COMPACTED))) {
      return;
    }
    if (event.operation().equals("watch") && explainDisconnect(faultsAt(endpoint, 0))) {
      checkLeftDroppedConnection(event, met);
    } else {
      fail("has moved a stream without need", event, met);
    }
  }

  /**
   * Fails the run unless a watch has left a connection that the client had dropped earlier. A watch
   * stays on such a connection until it is known to be able to resume elsewhere, which can be long
   * after the fault. The client then closes the connection.
   */
  private void checkLeftDroppedConnection(ConnectionEvent.Rotated event, List<LoggedFault> met) {
    long movedAt = cluster.loop().now();
    process.after(
        CLOSE_DELAY.plusNanos(AFTERMATH),
        () -> {
          if (process.links().stream()
              .noneMatch(link -> link.hasClosedWatchConnection(movedAt - AFTERMATH, movedAt))) {
            fail("has moved a watch off a connection that it still uses", event, met);
          }
        });
  }

  /** Fails the run if a write that still had time was given up at a member that could answer it. */
  public void checkGivenUp(EtcdException failure, long start) {
    List<LoggedFault> met = faultsAt(failure.endpoint().orElse(""), start);
    boolean mayBeLost =
        met.stream()
            .anyMatch(
                fault ->
                    fault.isAnyOf(
                        FaultEffect.ISOLATED,
                        FaultEffect.HUNG,
                        FaultEffect.ELECTION,
                        FaultEffect.OUTAGE,
                        FaultEffect.OLD_TOKEN));
    if (!mayBeLost && !explainDisconnect(met)) {
      fail("has given up a write without need", failure, met);
    }
  }

  /**
   * Returns by how many nanoseconds a slow disk delays the member's responses to probes. To the
   * client, a silence that has ended lasts that much longer.
   */
  private long statusDelay(String endpoint) {
    return faultsAt(endpoint, cluster.loop().now()).stream()
        .filter(fault -> fault.effect() == FaultEffect.SLOW_DISK)
        .mapToLong(fault -> fault.delay().toNanos())
        .max()
        .orElse(0);
  }

  /** A distant member is the last to show that it has a leader again, when it is next asked. */
  private boolean mayBeOvertakenAfterOutage() {
    return isDistant
        && faults
            .since(cluster.loop().now() - LEADERLESS, process)
            .anyMatch(fault -> fault.effect() == FaultEffect.OUTAGE);
  }

  /**
   * Delays that add up to most of the time of a probe look like silence. So does a probe with a
   * token from before a restore.
   */
  private static boolean explainDisconnect(List<LoggedFault> met) {
    long late =
        met.stream()
            .filter(fault -> fault.effect() == FaultEffect.LATE)
            .mapToLong(fault -> fault.delay().toMillis())
            .sum();
    return late > ManualTimes.PROBE * 2 / 3
        || met.stream()
            .anyMatch(
                fault ->
                    fault.isAnyOf(FaultEffect.BROKEN, FaultEffect.SILENT, FaultEffect.OLD_TOKEN));
  }

  /** Returns the faults since a time at one endpoint, or at all if that is empty. */
  private List<LoggedFault> faultsAt(String endpoint, long since) {
    boolean isAnyMember = endpoint.isEmpty() || endpoint.equals(SimulatedFront.ENDPOINT);
    List<SimulatedMember> members =
        cluster.members().stream()
            .filter(member -> isAnyMember || member.endpoint().equals(endpoint))
            .toList();
    long from = beforePauses(since);
    // Behind a sidecar, only the next request shows that a member has gone.
    return faults
        .since(0, process)
        .filter(
            fault ->
                fault.lastsUntil(from)
                    || (fault.effect() == FaultEffect.OLD_TOKEN
                        && fault.lastsUntil(from - OLD_TOKEN))
                    || (process.front().hasSidecar() && fault.effect() == FaultEffect.BROKEN))
        .filter(fault -> members.stream().anyMatch(fault::concerns))
        .toList();
  }

  /** A client that was paused notices afterwards what has happened meanwhile. */
  private long beforePauses(long time) {
    return faults
        .since(time - AFTERMATH, process)
        .filter(fault -> fault.effect() == FaultEffect.PAUSED && fault.start() < time)
        .findFirst()
        .map(pause -> beforePauses(pause.start()))
        .orElse(time - AFTERMATH);
  }

  private void fail(String harm, Object seen, List<LoggedFault> met) {
    cluster
        .loop()
        .fail(
            new AssertionError(
                "%s %s: %s, with the faults %s".formatted(process, harm, seen, met)));
  }
}
