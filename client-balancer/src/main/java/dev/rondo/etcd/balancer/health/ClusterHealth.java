package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.latency.ReadObserver;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.LivenessSettings;
import dev.rondo.etcd.balancer.limits.RecentCalls;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * The health of all members of one channel. It gives their evidence to the {@link Judge}, in gRPC's
 * synchronization context.
 */
public final class ClusterHealth {
  final LivenessSettings settings;
  final TickClock clock;
  final ReadObserver readObserver;
  final RecentCalls reads = new RecentCalls(Limits.AVERAGED_CALLS);
  final RecentCalls writes = new RecentCalls(Limits.AVERAGED_CALLS);

  private final Scheduler scheduler;
  private LagRules.Round round;
  private long heartbeat;
  private volatile long hashingUntil;

  public ClusterHealth(
      LivenessSettings settings, TickClock clock, Scheduler scheduler, ReadObserver reads) {
    this.readObserver = reads;
    this.settings = settings;
    this.clock = clock;
    this.scheduler = scheduler;
    this.hashingUntil = clock.nanoTime();
    this.round = new LagRules.Round.Closed(clock.nanoTime(), clock.nanoTime());
    this.heartbeat = settings.heartbeat().toNanos();
  }

  /** Gives each member its ruling for this tick, and returns for how long the ticks may pause. */
  public long judge(Map<MemberHealth, ConnectionState> members) {
    List<MemberEvidence> each = new ArrayList<>();
    members.forEach((health, connection) -> each.add(health.takeEvidence(connection)));
    var shared = new Limits(settings, 0, 0, reads.average(), writes.average());
    var evidence = new Judge.Evidence(clock.nanoTime(), shared, hashingTime(), heartbeat, each);
    Judge.Result result = Judge.judge(evidence, round);

    round = result.round();
    Iterator<Ruling> rulings = result.rulings().iterator();
    for (MemberHealth health : members.keySet()) {
      health.accept(rulings.next());
      heartbeat = health.wants(WantedAction.HEARTBEAT) ? nextHeartbeat() : heartbeat;
    }
    return result.pause();
  }

  void loggedIn(long took) {
    hashingUntil = clock.nanoTime() + took;
  }

  /** Returns how long the latest login took, less the time since. */
  long hashingTime() {
    return Math.max(0, hashingUntil - clock.nanoTime());
  }

  /**
   * Adds 5 to 10 %, in whole ticks. So clients do not beat in step, and the heartbeats and the rare
   * other probes stay within the rate. An interval below one second gets one tick or none.
   */
  private long nextHeartbeat() {
    long interval = settings.heartbeat().toNanos();
    int extraTicks = (int) (interval / 20 / TICK);
    return interval + TICK * (extraTicks + scheduler.random().nextInt(Math.max(1, extraTicks) + 1));
  }
}
