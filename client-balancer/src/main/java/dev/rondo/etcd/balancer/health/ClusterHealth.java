package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.Limits.TICK;

import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * The health state that all members of one gRPC channel share. At each tick, this class collects
 * the evidence about each member, passes it to the {@link Judge}, and hands each member its ruling.
 * The ticks run in gRPC's synchronization context.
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

  /**
   * Runs the {@link Judge} for one tick, and stores each member's ruling. Returns how long the
   * ticks may be suspended, in nanoseconds.
   */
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

  /**
   * Returns the duration of the latest login minus the time since it completed, and at least 0.
   * After a slow login, the members may be busy hashing other clients' passwords for about this
   * long.
   */
  long hashingTime() {
    return Math.max(0, hashingUntil - clock.nanoTime());
  }

  /**
   * Returns the next watch heartbeat interval: the configured interval plus a jitter of 5 to 10 %,
   * in whole ticks. An interval below one second gets a jitter of one tick or none.
   *
   * <p>The jitter keeps clients from sending their heartbeats at the same time. It never shortens
   * the interval. That leaves room for occasional other probes, so that a client with watches but
   * no calls sends about one request per configured interval in total.
   */
  private long nextHeartbeat() {
    long interval = settings.heartbeat().toNanos();
    int extraTicks = (int) (interval / 20 / TICK);
    return interval + TICK * (extraTicks + scheduler.random().nextInt(Math.max(1, extraTicks) + 1));
  }
}
