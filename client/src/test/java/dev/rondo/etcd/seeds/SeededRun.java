package dev.rondo.etcd.seeds;

import com.google.errorprone.annotations.FormatMethod;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.StoreHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The life of a cluster and its clients, all of which follows from one seed: which workloads run,
 * with which settings, under which faults. Then the faults end, and everything has to recover.
 */
final class SeededRun {
  /** Longer than any timeout, and than the lease of a slot. */
  private static final Duration RECOVERY = Duration.ofSeconds(90);

  private static final String FAULTS_END = "the faults end";
  private static final int EVENTS_IN_MESSAGE = Integer.getInteger("rondo.events", 60);

  private static final List<Function<SeededRun, SeededWorkload>> WORKLOADS =
      List.of(
          Registers::new,
          Toggles::new,
          Sums::new,
          LockHolders::new,
          LeaseHolders::new,
          WatchFollowers::new,
          CacheFollowers::new,
          RegisteredServices::new);

  final EventLoop loop;
  final SimulatedCluster cluster;
  final StoreHistory history;
  final List<Application> applications = new ArrayList<>();
  private final long seed;
  private final FaultDraw faults;
  private final Set<String> reached = new TreeSet<>();
  private boolean isStuck;
  private boolean isWorking = true;

  SeededRun(long seed) {
    this.seed = seed;
    this.loop = new EventLoop(seed);
    this.cluster = new SimulatedCluster(loop, loop.oneOf(List.of("3.4.23", "3.5.16", "3.6.5")));
    this.history = cluster.history();
    this.faults = new FaultDraw(this);
  }

  /**
   * Runs the seed.
   *
   * @throws AssertionError with the last events, if a check fails
   */
  SeededRun run() {
    LogInTrace.start(loop);
    try {
      live();
      return this;
    } catch (RuntimeException | AssertionError e) {
      String message =
          "seed %s: %s%n%nThe last events:%n%s%n%nTo replay it:%n  mvn -pl client -am test -Dtest=SeedsTest -Dsurefire.failIfNoSpecifiedTests=false -Drondo.seed=%1$s"
              .formatted(seed, e.getMessage(), String.join("\n", lastEvents()));
      throw new AssertionError(message, e);
    } finally {
      LogInTrace.stop();
    }
  }

  /**
   * Leaves out the probes. What is stuck has its cause before the wait for it, and not at its end.
   */
  private List<String> lastEvents() {
    List<String> events =
        loop.trace().lines().stream()
            .takeWhile(line -> !isStuck || !line.endsWith(FAULTS_END))
            .filter(line -> !line.contains(" Status#"))
            .toList();
    return events.subList(Math.max(0, events.size() - EVENTS_IN_MESSAGE), events.size());
  }

  private void live() {
    faults.startApplications();
    List<SeededWorkload> workloads = new ArrayList<>(drawWorkloads());
    if (isBatching()) {
      workloads.add(new Bursts(this));
    }
    applications.forEach(application -> workloads.forEach(workload -> workload.start(application)));

    Duration length = loop.millis(2_000, 12_000);
    faults.schedule(length);
    cluster.advance(length);
    loop.note(FAULTS_END);
    faults.end();
    isWorking = false;

    awaitNone("busy", () -> applications.stream().filter(Application::isBusy).toList());
    applications.forEach(Application::checkRecovered);
    workloads.forEach(workload -> awaitNone("outdated", workload::outdated));

    workloads.forEach(SeededWorkload::close);
    awaitNone("watched", this::watchedData);
    workloads.forEach(workload -> awaitNone("stored", workload::leftovers));

    applications.forEach(Application::close);
    awaitNone("connected", () -> applications.stream().filter(Application::isConnected).toList());
    awaitNone("leased", cluster.consensus()::leaseIds);
    awaitNone(
        "observed",
        () -> applications.stream().flatMap(each -> each.observed.unfinished()).toList());
  }

  /** Each seed has only some of the workloads, so that they do not always disturb each other. */
  private List<SeededWorkload> drawWorkloads() {
    var sure = WORKLOADS.get(loop.random().nextInt(3)); // one that writes
    return WORKLOADS.stream()
        .filter(workload -> workload.equals(sure) || loop.chance(0.3))
        .map(workload -> workload.apply(this))
        .toList();
  }

  /** A lock may watch for a late key of its own for as long as its session lives. */
  private List<String> watchedData() {
    return cluster.members().stream()
        .flatMap(member -> member.watchedKeys().stream())
        .filter(key -> !key.startsWith(LockHolders.KEYS))
        .toList();
  }

  private void awaitNone(String state, Supplier<List<?>> remaining) {
    long end = loop.now() + RECOVERY.toNanos();
    for (List<?> left = remaining.get(); !left.isEmpty(); left = remaining.get()) {
      if (loop.now() >= end) {
        isStuck = true;
        throw new AssertionError(
            "still %s %s after the last fault: %s".formatted(state, RECOVERY, left));
      }
      cluster.advance(Duration.ofMillis(100));
    }
  }

  /** Returns whether the clients batch their calls, as those of every eighth seed do. */
  boolean isBatching() {
    return seed % 8 == 0;
  }

  /** Returns whether the clients have an observer. */
  boolean isObserved() {
    return seed % 3 == 0;
  }

  /** Returns whether nothing has happened yet that a client could blame. */
  boolean isCalm() {
    return faults.isCalm();
  }

  void callBegins() {
    faults.callBegins();
  }

  void cutSoon(Application application) {
    faults.cutSoon(application);
  }

  /** Returns whether the workloads are to start further calls. */
  boolean isWorking() {
    return isWorking;
  }

  /** Fails the run unless {@code holds}. */
  @FormatMethod
  void check(boolean holds, String format, @Nullable Object... arguments) {
    if (!holds) {
      loop.fail(new AssertionError(format.formatted(arguments)));
    }
  }

  /** Notes a kind of event, so that a test can tell what its seeds have covered. */
  void reach(String kind) {
    reached.add(kind);
  }

  boolean hasReachedAny(String... kinds) {
    return Stream.of(kinds).anyMatch(reached::contains);
  }

  Set<String> reached() {
    return reached;
  }
}
