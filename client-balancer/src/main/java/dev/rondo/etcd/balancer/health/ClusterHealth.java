package dev.rondo.etcd.balancer.health;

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

  private LagRules.Round round;
  private volatile long hashingUntil;

  public ClusterHealth(LivenessSettings settings, TickClock clock, ReadObserver reads) {
    this.readObserver = reads;
    this.settings = settings;
    this.clock = clock;

    this.hashingUntil = clock.nanoTime();
    this.round = new LagRules.Round.Closed(clock.nanoTime(), clock.nanoTime());
  }

  /**
   * Runs the {@link Judge} for one tick, and stores each member's ruling. Returns how long the
   * ticks may be suspended, in nanoseconds.
   */
  public long judge(Map<MemberHealth, ConnectionState> members) {
    List<MemberEvidence> each = new ArrayList<>();
    members.forEach((health, connection) -> each.add(health.takeEvidence(connection)));
    var shared = new Limits(settings, 0, 0, reads.average(), writes.average());
    var evidence =
        new Judge.Evidence(
            clock.nanoTime(), shared, hashingTime(), settings.heartbeat().toNanos(), each);
    Judge.Result result = Judge.judge(evidence, round);

    round = result.round();
    Iterator<Ruling> rulings = result.rulings().iterator();
    for (MemberHealth health : members.keySet()) {
      health.accept(rulings.next());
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
}
