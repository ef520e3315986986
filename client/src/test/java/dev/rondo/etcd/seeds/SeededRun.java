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
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The life of a cluster and its clients, all of which follows from one seed: which workloads run,
 * with which settings, under which faults. Then the faults end, and everything has to recover.
 */
final class SeededRun {
  /** Longer than any timeout, and than the lease of a slot. */
  private static final Duration RECOVERY = Duration.ofSeconds(90);

  private static final int EVENTS_IN_MESSAGE = Integer.getInteger("rondo.events", 60);

  private static final List<Function<SeededRun, SeededWorkload>> WORKLOADS =
      List.of(
          Registers::new,
          Toggles::new,
          Sums::new,
          LockHolders::new,
          LeaseHolders::new,
          WatchFollowers::new,
          CacheFollowers::new);

  final EventLoop loop;
  final SimulatedCluster cluster;
  final StoreHistory history;
  final List<Application> applications = new ArrayList<>();
  private final long seed;
  private final FaultDraw faults;
  private final Set<String> reached = new TreeSet<>();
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
              .formatted(
                  seed, e.getMessage(), String.join("\n", loop.trace().last(EVENTS_IN_MESSAGE)));
      throw new AssertionError(message, e);
    } finally {
      LogInTrace.stop();
    }
  }

  private void live() {
    faults.startApplications();
    List<SeededWorkload> workloads = drawWorkloads();
    applications.forEach(application -> workloads.forEach(workload -> workload.start(application)));

    Duration length = loop.millis(2_000, 12_000);
    faults.schedule(length);
    cluster.advance(length);
    faults.end();
    isWorking = false;

    await("all calls end", () -> applications.stream().allMatch(Application::isIdle));
    applications.forEach(Application::checkRecovered);
    workloads.forEach(
        workload -> await(workload.getClass().getSimpleName() + " catch up", workload::isUpToDate));

    workloads.forEach(SeededWorkload::close);
    await("no watch is left", this::hasNoWatchOfData);
    workloads.forEach(
        workload ->
            await(
                workload.getClass().getSimpleName() + " leave nothing", workload::hasLeftNothing));

    applications.forEach(Application::close);
    await(
        "no connection is left", () -> applications.stream().allMatch(Application::isDisconnected));
    await("no lease is left", () -> cluster.consensus().leaseIds().isEmpty());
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
  private boolean hasNoWatchOfData() {
    return cluster.members().stream()
        .flatMap(member -> member.watchedKeys().stream())
        .allMatch(key -> key.startsWith(LockHolders.KEYS));
  }

  private void await(String what, BooleanSupplier condition) {
    loop.note("expected:", what);
    long end = loop.now() + RECOVERY.toNanos();
    while (!condition.getAsBoolean()) {
      check(loop.now() < end, "not true %s after the last fault: %s", RECOVERY, what);
      cluster.advance(Duration.ofMillis(100));
    }
  }

  void callBegins() {
    faults.callBegins();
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
