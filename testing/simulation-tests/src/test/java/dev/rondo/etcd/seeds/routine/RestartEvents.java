package dev.rondo.etcd.seeds.routine;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.Addressing;
import dev.rondo.etcd.simulation.network.NetworkLink;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Events in which members are away, and cost few logins and connects. */
final class RestartEvents {
  private static final int CLIENTS = 6;
  private static final Duration LOGIN_WORK = ofMillis(3_100);

  /** How long a login is in flight: its work, and two round trips between the members. */
  private static final Duration LOGIN_TIME = LOGIN_WORK.plusMillis(50);

  private RestartEvents() {}

  static void rollingRestart(RoutineRun run) {
    SimulatedCluster cluster = run.startCluster(/* needsLogins= */ true);
    List<Runnable> checks =
        Stream.generate(() -> startService(run, cluster)).limit(CLIENTS).toList();
    cluster.advance(run.loop.millis(3_000, 5_000));
    List<SimulatedMember> logins = cluster.recordLogins();
    // as in the queue behind a fleet, so that a call that waits for a login is too late
    cluster.members().forEach(member -> member.load().setLoginWork(LOGIN_WORK));

    int interrupted = 0;
    int inFlight = 0;
    for (SimulatedMember member : cluster.members()) {
      interrupted += inFlight;
      if (member.equals(cluster.leader())) {
        cluster.consensus().elect(run.loop.oneOf(cluster.followers()));
        // In a leadership transfer, the followers take part in the vote. So none of them still
        // forwards writes to the former leader after the election.
        cluster.consensus().deliverHeartbeats();
      }
      member.kill();
      cluster.advance(run.loop.millis(500, 4_000));
      member.heal();
      cluster.advance(run.loop.millis(8_000, 12_000).minus(LOGIN_TIME));
      int finishing = logins.size();
      cluster.advance(LOGIN_TIME);
      inFlight = logins.size() - finishing;
    }

    checks.forEach(Runnable::run);
    // a login that meets the next restart is sent again
    assertThat(logins)
        .as("logins")
        .hasSizeLessThanOrEqualTo(CLIENTS * cluster.members().size() + interrupted);
  }

  /** Starts a client with a lock and a watch, and returns the check that it has kept both. */
  private static Runnable startService(RoutineRun run, SimulatedCluster cluster) {
    SimulatedProcess process = run.newProcess(cluster);
    Etcd etcd = run.connect(process);
    HeldLock lock = etcd.coordination().lock("locks/" + process).acquire(ofSeconds(5));
    Watch watch = etcd.kv().watch(KeyRange.prefix("config/"), batch -> {});
    AsyncKvClient kv = etcd.kv().async().with(call -> call.exactlyOnce(true));
    run.callSteadily(process, run.loop.millis(200, 30_000), () -> kv.put("key", "value"));
    return () -> {
      assertThat(lock.isHeld()).as("the lock of %s", process).isTrue();
      assertThat(watch.state()).as("the watch of %s", process).isEqualTo(WatchState.ACTIVE);
    };
  }

  static void firstLoginMeetsFrozenMember(RoutineRun run) {
    SimulatedCluster cluster = run.startCluster(/* needsLogins= */ true);
    List<SimulatedMember> logins = cluster.recordLogins();
    cluster.members().forEach(member -> member.load().setLoginWork(ofMillis(80)));
    SimulatedProcess process = run.newProcess(cluster);
    CompletableFuture<?> read = run.connect(process).kv().async().get("key");
    cluster.runUntil("the login has arrived", () -> !logins.isEmpty());

    if (logins.get(0).equals(cluster.leader())) {
      cluster.consensus().elect(cluster.followers().get(0));
    }
    logins.get(0).freeze();

    assertThat(cluster.time(() -> cluster.await(read)))
        .as("the first call")
        .isLessThan(
            process.front().kind() == Addressing.ENDPOINTS ? ofMillis(2_500) : ofSeconds(6));
  }

  static void memberIsDead(RoutineRun run) {
    SimulatedCluster cluster = run.startCluster(/* needsLogins= */ false);
    SimulatedProcess process = cluster.newProcess();
    run.connect(process).kv().watch(KeyRange.prefix("config/"), batch -> {});
    SimulatedMember dead = run.loop.oneOf(cluster.members());
    NetworkLink link = process.link(dead);

    dead.kill();
    cluster.advance(ofSeconds(2));
    dead.heal();
    cluster.advance(ofSeconds(1));
    assertThat(link.connections()).as("connections after a restart").isOne();

    dead.kill();
    cluster.advance(run.loop.millis(10_000, 30_000));
    int before = link.refusals();
    cluster.advance(ofSeconds(10));
    assertThat(link.refusals() - before).as("connects in 10 s").isBetween(2, 4);

    dead.heal();
    cluster.leader().kill();
    cluster.advance(ofMillis(600));
    assertThat(link.connections()).as("connections after the loss of another member").isOne();
  }
}
