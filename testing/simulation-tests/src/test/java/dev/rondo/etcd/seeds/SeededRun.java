package dev.rondo.etcd.seeds;

import dev.rondo.etcd.seeds.batch.Bursts;
import dev.rondo.etcd.seeds.identity.ForeignBackendRun;
import dev.rondo.etcd.seeds.identity.MisroutedRun;
import dev.rondo.etcd.seeds.kv.ExpiringWrites;
import dev.rondo.etcd.seeds.kv.Registers;
import dev.rondo.etcd.seeds.kv.SteadyPuts;
import dev.rondo.etcd.seeds.kv.Sums;
import dev.rondo.etcd.seeds.kv.Tenants;
import dev.rondo.etcd.seeds.kv.Toggles;
import dev.rondo.etcd.seeds.kv.TypedViews;
import dev.rondo.etcd.seeds.lease.Campaigns;
import dev.rondo.etcd.seeds.lease.ExpiringLeases;
import dev.rondo.etcd.seeds.lease.LeaseHolders;
import dev.rondo.etcd.seeds.lease.LockHolders;
import dev.rondo.etcd.seeds.lease.RegisteredServices;
import dev.rondo.etcd.seeds.lease.SteadyLeases;
import dev.rondo.etcd.seeds.lost.LostEventsRun;
import dev.rondo.etcd.seeds.routine.RoutineRun;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RecoveryCheck;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import dev.rondo.etcd.seeds.waiting.ShortFaultRun;
import dev.rondo.etcd.seeds.watch.CacheFollowers;
import dev.rondo.etcd.seeds.watch.PersistentCaches;
import dev.rondo.etcd.seeds.watch.PlainWatches;
import dev.rondo.etcd.seeds.watch.QuietWatchCheck;
import dev.rondo.etcd.seeds.watch.WatchFollowers;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Trace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The life of a cluster and its clients, all of which follows from one seed: which workloads run,
 * with which settings, under which faults. Then the faults end, and everything has to recover.
 */
final class SeededRun {
  /** Longer than any timeout, and than the lease of a slot. */
  private static final Duration RECOVERY = Duration.ofSeconds(90);

  /** Long enough for the slowest failover that the manual promises. */
  private static final Duration ONE_FAULT_LENGTH = Duration.ofSeconds(9);

  private static final String FAULTS_END = "the faults end";
  private static final int EVENTS_IN_MESSAGE = Integer.getInteger("rondo.events", 60);

  /** Each seed has one of these workloads, so that it checks that holders do not overlap. */
  private static final List<Function<RunContext, SeededWorkload>> HOLDERS =
      List.of(LockHolders::new, Campaigns::new);

  private static final List<Function<RunContext, SeededWorkload>> WORKLOADS =
      List.of(
          Registers::new,
          Toggles::new,
          Sums::new,
          HOLDERS.get(0),
          LeaseHolders::new,
          WatchFollowers::new,
          CacheFollowers::new,
          RegisteredServices::new,
          Tenants::new,
          ExpiringLeases::new,
          TypedViews::new,
          ExpiringWrites::new,
          PersistentCaches::new,
          HOLDERS.get(1));

  final RunContext context;

  private final long seed;
  private final EventLoop loop;
  private final SimulatedCluster cluster;
  private final List<Application> applications;
  private boolean isStuck;

  SeededRun(long seed) {
    this.seed = seed;
    this.context = new RunContext(seed);
    this.loop = context.loop;
    this.cluster = context.cluster;
    this.applications = context.applications;
  }

  /**
   * Runs the seed.
   *
   * @throws AssertionError with the last events, if a check fails
   */
  RunContext run() {
    traced(loop, this::live);
    return context;
  }

  /**
   * Runs a seed, and then its routine event, its misrouting, its lost watch events and its short
   * faults on clusters of their own.
   */
  static void runAll(long seed) {
    SeededRun run = new SeededRun(seed);
    run.run();
    EventLoop own = new EventLoop(seed);
    run.traced(own, () -> RoutineRun.run(seed, own));
    EventLoop misrouted = new EventLoop(seed);
    run.traced(misrouted, () -> MisroutedRun.run(seed, misrouted));
    EventLoop balanced = new EventLoop(seed);
    run.traced(balanced, () -> ForeignBackendRun.run(balanced));
    runLostEvents(seed);
    runShortFaults(seed);
  }

  static void runLostEvents(long seed) {
    EventLoop own = new EventLoop(seed);
    new SeededRun(seed).traced(own, () -> LostEventsRun.run(own));
  }

  static void runShortFaults(long seed) {
    EventLoop own = new EventLoop(seed);
    new SeededRun(seed).traced(own, () -> ShortFaultRun.run(own));
  }

  private void traced(EventLoop events, Runnable life) {
    LogInTrace.start(events);
    try {
      life.run();
    } catch (RuntimeException | AssertionError e) {
      String message =
          "seed %s: %s%n%nThe last events:%n%s%n%nTo replay it:%n  mvn -pl testing/simulation-tests -am test -Dtest=SeedsTest -Drondo.seed=%1$s"
              .formatted(seed, e.getMessage(), String.join("\n", lastEvents(events.trace())));
      throw new AssertionError(message, e);
    } finally {
      LogInTrace.stop();
    }
  }

  /**
   * Leaves out the probes. What is stuck has its cause before the wait for it, and not at its end.
   */
  private List<String> lastEvents(Trace trace) {
    List<String> events =
        trace.lines().stream()
            .takeWhile(line -> !isStuck || !line.endsWith(FAULTS_END))
            .filter(line -> !line.contains(" Status#"))
            .toList();
    return events.subList(Math.max(0, events.size() - EVENTS_IN_MESSAGE), events.size());
  }

  private void live() {
    Duration length = context.hasOneFault() ? ONE_FAULT_LENGTH : loop.millis(2_000, 12_000);
    new ApplicationDraw(context).start(length);
    List<SeededWorkload> workloads = startWorkloads();
    FaultDraw faults = new FaultDraw(context);
    if (context.hasOneFault()) {
      faults.scheduleOne();
    } else {
      faults.schedule(length);
    }
    // By a timer, because workloads that block in turn would keep this thread from going on.
    context.after(
        length,
        () -> {
          loop.note(FAULTS_END);
          faults.end();
          context.stopWorking();
        });
    cluster.advance(length);
    RecoveryCheck.run(context);

    awaitNone("busy", () -> applications.stream().filter(Application::isBusy).toList());

    workloads.forEach(workload -> awaitNone("outdated", workload::outdated));

    context.stopChecks();
    workloads.forEach(SeededWorkload::close);
    awaitNone("watched", this::watchedKeys);
    workloads.forEach(workload -> awaitNone("stored", workload::leftovers));
    context.setup.logins().ifPresent(logins -> watchAfterExpiry(logins.tokenTtl()));

    if (loop.chance(0.5)) {
      faults.restoreAtOnce();
      cluster.advance(loop.millis(200, 2_000));
      RecoveryCheck.run(context);
    }
    QuietWatchCheck.run(context);
    applications.forEach(Application::close);
    awaitNone("connected", () -> applications.stream().filter(Application::isConnected).toList());
    awaitNone("leased", cluster.consensus()::leaseIds);
    awaitNone(
        "observed",
        () -> applications.stream().flatMap(each -> each.observed.unfinished()).toList());
  }

  private List<SeededWorkload> startWorkloads() {
    List<SeededWorkload> workloads = new ArrayList<>(drawWorkloads());
    workloads.add(new SteadyPuts(context));
    if (context.hasBursts()) {
      workloads.add(new Bursts(context));
    }
    applications.forEach(application -> workloads.forEach(workload -> workload.start(application)));

    // One that only has streams, so that no call notices a fault or an expired token for them.
    int busy = applications.size();
    if (context.setup.logins().isPresent() || loop.chance(0.4)) {
      new ApplicationDraw(context).startIdle();
    }
    for (SeededWorkload streams : List.of(new PlainWatches(context), new SteadyLeases(context))) {
      workloads.add(streams);
      applications.stream()
          .filter(application -> applications.indexOf(application) >= busy || loop.chance(0.4))
          .forEach(streams::start);
    }
    return workloads;
  }

  /** Each seed has only some of the workloads, so that they do not always disturb each other. */
  private List<SeededWorkload> drawWorkloads() {
    var sure =
        WORKLOADS.get(context.hasOneFault() ? 0 : loop.random().nextInt(3)); // one that writes
    var holders = loop.oneOf(HOLDERS);
    return WORKLOADS.stream()
        .filter(
            workload ->
                workload.equals(sure)
                    || workload.equals(holders)
                    || loop.chance(context.hasOneFault() ? 0.1 : 0.25))
        .map(workload -> workload.apply(context))
        .toList();
  }

  /**
   * Lets a stream be the first to meet an expired token. While the workloads run, a call or the
   * heartbeat of a watch soon replaces that token, even if streams never do.
   */
  private void watchAfterExpiry(Duration tokenTtl) {
    loop.note("the clients are idle until their tokens expire");
    cluster.advance(tokenTtl);
    applications.forEach(Application::checkCanWatch);
  }

  private List<String> watchedKeys() {
    return cluster.members().stream().flatMap(member -> member.watchedKeys().stream()).toList();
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
}
