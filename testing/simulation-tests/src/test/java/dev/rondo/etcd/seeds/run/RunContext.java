package dev.rondo.etcd.seeds.run;

import com.google.errorprone.annotations.FormatMethod;
import dev.rondo.etcd.seeds.fault.FaultInjector;
import dev.rondo.etcd.seeds.fault.FaultLog;
import dev.rondo.etcd.seeds.progress.ClientLoad;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.member.StoreHistory;
import dev.rondo.etcd.simulation.network.Addressing;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What the workloads of one seed share: the cluster, its faults, the applications, and the verdict.
 */
public final class RunContext {
  private static final Duration TICK = Duration.ofMillis(50);

  public final EventLoop loop;
  public final ClusterSetup setup;
  public final ClientSetup clients;
  public final SimulatedCluster cluster;
  public final StoreHistory history;
  public final FaultLog faults;
  public final FaultInjector injector;
  public final List<Application> applications = new ArrayList<>();

  private final long seed;
  private final Lane lane;
  private final Set<String> reached = new TreeSet<>();
  private final Queue<Runnable> awaitingCall = new ArrayDeque<>();
  private boolean isWorking = true;

  public RunContext(long seed) {
    this.seed = seed;
    this.loop = new EventLoop(seed);
    this.setup = ClusterDraw.draw(loop);
    this.cluster = new SimulatedCluster(loop, setup);
    this.clients =
        cutsResponse()
            ? ClientSetup.SLOW_RESPONSES
            : ClientSetup.draw(loop, setup, silencesBusyLeader());
    this.history = cluster.history();
    this.faults = new FaultLog(loop);
    this.injector = new FaultInjector(cluster, faults);
    this.lane = new Lane(loop, "checks", () -> false);
    loop.note(setup, clients, front());
    if (clients.wasMemberReplaced()) {
      cluster.consensus().memberWasReplaced();
    }
    reach("values of " + clients.valueBytes());
    reach("cluster of " + setup.members());
    reach("front " + front());
    setup.logins().ifPresent(logins -> reach(logins.isJwt() ? "JWT" : "simple token"));
  }

  /**
   * Returns whether the clients batch their writes too, as those of every eighth seed do. The other
   * clients have the default, and batch only gets.
   */
  public boolean isBatching() {
    return seed % 8 == 0;
  }

  /** Returns whether the clients make bursts of calls, as those of two seeds in eight do. */
  public boolean hasBursts() {
    return isBatching() || seed % 8 == 3;
  }

  /** Returns whether the run has just one fault, as about a third of all have. */
  public boolean hasOneFault() {
    return seed % 5 == 0 || silencesBusyLeader();
  }

  /** Returns whether that fault is a leader that falls silent under a steady writer. */
  public boolean silencesBusyLeader() {
    return seed % 7 == 4;
  }

  /** Returns whether that leader surely freezes, and before the writer has learned its line. */
  public boolean surprisesWriter() {
    return seed % 21 == 18;
  }

  /**
   * Returns whether that leader is surely cut off during a read of a large value on a slow line.
   */
  public boolean cutsResponse() {
    return seed % 42 == 25;
  }

  /** Returns how the clients reach the members. Those of three seeds in seven have one address. */
  public Addressing front() {
    return switch ((int) (seed % 7)) {
      case 1 -> Addressing.NAME;
      case 2 -> Addressing.CONNECTIONS;
      case 3 -> Addressing.REQUESTS;
      default -> Addressing.ENDPOINTS;
    };
  }

  /** Returns a process whose members are up to {@code load}'s round trip away. */
  SimulatedProcess newProcess(ClientLoad load) {
    SimulatedProcess process = cluster.newProcess(front());
    boolean isEven = loop.chance(0.5);
    for (SimulatedMember member : cluster.members()) {
      process
          .link(member)
          .setLine(
              isEven || loop.chance(0.5) ? load.roundTrip() : Duration.ZERO, load.bytesPerSecond());
      injector.logTransfers(process, member);
    }
    if (clients.hasSidecar()) {
      reach("sidecar");
      process.front().addSidecar();
    }
    return process;
  }

  /** Returns whether a restore has given the cluster another id. */
  public boolean hasNewClusterId() {
    return clients.wasMemberReplaced() && reached.contains("restore");
  }

  /** Returns whether the clients have an observer. */
  boolean isObserved() {
    return seed % 3 == 0;
  }

  /** Runs {@code task} when an application next begins a call. */
  public void atNextCall(Runnable task) {
    awaitingCall.add(task);
  }

  void callBegins() {
    while (!awaitingCall.isEmpty()) {
      awaitingCall.remove().run();
    }
  }

  /** Runs {@code task} after this time, whichever process is paused. */
  public void after(Duration delay, Runnable task) {
    lane.after(delay, task);
  }

  /** Runs {@code check} at short intervals, until {@link #stopChecks}. */
  public void everyTick(Runnable check) {
    after(
        TICK,
        () -> {
          check.run();
          everyTick(check);
        });
  }

  /** Drops the tasks of {@link #after} and {@link #everyTick}. */
  public void stopChecks() {
    lane.shutdownNow();
  }

  /** Returns whether the workloads are to start further calls. */
  public boolean isWorking() {
    return isWorking;
  }

  public void stopWorking() {
    isWorking = false;
  }

  /** Fails the run unless {@code holds}. */
  @FormatMethod
  public void check(boolean holds, String format, @Nullable Object... arguments) {
    if (!holds) {
      loop.fail(new AssertionError(format.formatted(arguments)));
    }
  }

  /** Notes a kind of event, so that a test can tell what its seeds have covered. */
  public void reach(String kind) {
    reached.add(kind);
  }

  public Set<String> reached() {
    return reached;
  }
}
