package dev.rondo.etcd.seeds.routine;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.network.Addressing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One routine event, in surroundings that are drawn from a seed. */
public final class RoutineRun {
  private static final List<Consumer<RoutineRun>> EVENTS =
      List.of(
          LeaseEvents::leaderPauses,
          RestartEvents::rollingRestart,
          LeaseEvents::leaderIsOutOfReach,
          RestartEvents::firstLoginMeetsFrozenMember,
          LeaseEvents::clientPauses,
          RestartEvents::memberIsDead,
          LeaseEvents::leaderIgnoresRenewals,
          LeaseEvents::leaderChangesEachSecond);

  /** One of so many seeds has a routine event. */
  private static final int SEEDS_PER_EVENT = 4;

  /** One of so many seeds has a backlog. */
  private static final int SEEDS_PER_BACKLOG = 8;

  final EventLoop loop;
  private final List<Etcd> clients = new ArrayList<>();
  private boolean hasLogins;

  private RoutineRun(EventLoop loop) {
    this.loop = loop;
  }

  /** Runs the event of a seed, if it has one. */
  public static void run(long seed, EventLoop loop) {
    RoutineRun run = new RoutineRun(loop);
    if (seed % SEEDS_PER_EVENT == 0) {
      EVENTS.get((int) (seed / SEEDS_PER_EVENT % EVENTS.size())).accept(run);
    } else if (seed % SEEDS_PER_BACKLOG == 1) {
      BacklogEvent.run(run);
    }
    run.clients.forEach(Etcd::close);
  }

  /** Starts three members that are up to 10 ms apart. Tokens are of etcd's default kind. */
  SimulatedCluster startCluster(boolean needsLogins) {
    return startCluster(needsLogins, Duration.ofMinutes(5), /* isJwt= */ false);
  }

  SimulatedCluster startCluster(boolean needsLogins, Duration tokenTtl, boolean isJwt) {
    hasLogins = needsLogins || loop.chance(0.3);
    boolean isRecent = loop.chance(0.6);
    var logins = new LoginSetup(tokenTtl, isJwt, /* isStrict= */ isRecent);
    var setup =
        new ClusterSetup(
            isRecent ? "3.7.4" : "3.5.16",
            3,
            Integer.MAX_VALUE,
            hasLogins ? Optional.of(logins) : Optional.empty(),
            loop.millis(8, 20),
            /* age= */ 10_000);
    loop.note(setup);
    return new SimulatedCluster(loop, setup);
  }

  /**
   * Returns a process with three endpoints, or with one address that leads to each member in turn.
   */
  SimulatedProcess newProcess(SimulatedCluster cluster) {
    SimulatedProcess process =
        cluster.newProcess(
            loop.oneOf(List.of(Addressing.ENDPOINTS, Addressing.NAME, Addressing.CONNECTIONS)));
    process.front().goRound();
    loop.note(process, process.front().kind());
    return process;
  }

  Etcd connect(SimulatedProcess process) {
    return connect(process, PickPolicy.QUICKEST);
  }

  Etcd connect(SimulatedProcess process, PickPolicy policy) {
    ConnectionBuilder<Etcd> builder =
        Etcd.builder().policy(policy).listener(event -> loop.note(process, event));
    Etcd etcd = process.connect(hasLogins ? builder.user("shop", "password") : builder);
    clients.add(etcd);
    return etcd;
  }

  /** Makes a call at a fixed rate, and fails the run if one fails or takes more than 3 s. */
  void callSteadily(
      SimulatedProcess process, Duration interval, Supplier<CompletableFuture<?>> call) {
    process.after(
        interval,
        () -> {
          CompletableFuture<?> result = call.get();
          process.after(
              ofSeconds(3), () -> assertThat(result).as("a call of %s", process).isCompleted());
          callSteadily(process, interval, call);
        });
  }
}
