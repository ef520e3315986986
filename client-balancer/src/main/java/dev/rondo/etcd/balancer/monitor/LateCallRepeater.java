package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.BalancedRequests;
import dev.rondo.etcd.balancer.health.HealthContext;
import dev.rondo.etcd.balancer.health.LivenessSettings;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.Hedge;
import io.grpc.Status;
import java.time.Duration;

/**
 * Sends late calls again over a connection to a balancer of requests, which gives them to another
 * member. A read is copied, and any other call that may be retried is evicted. A plain write stays.
 *
 * <p>A read of one key costs little, and needs only room in the budget. Any other call may be late
 * because it is large, so probes have to show first that a member is faulty.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class LateCallRepeater {
  private static final int INITIAL_BUDGET = 20;
  private static final int MAX_BUDGET = 200;
  private static final int REFILL_TICKS = LivenessSettings.ticks(Duration.ofSeconds(1));

  /** So many copies follow each other evenly. Those after them are less frequent. */
  private static final int EVEN_SMALL_COPIES = 12;

  private static final int EVEN_LARGE_COPIES = 6;

  private static final int LATER_COPIES = 4; // times as far apart

  /** After so many evictions, the wait doubles with every second one. */
  private static final int EVEN_EVICTIONS = 6;

  private static final int MAX_DOUBLINGS = 4;

  /** For this long a late call is worth a probe at each tick, and then at one in four. */
  private static final int PROBING_TICKS = LivenessSettings.ticks(Duration.ofSeconds(1));

  private static final int MAX_READ_ALLOWANCE = LivenessSettings.ticks(Duration.ofSeconds(1));

  private static final Status ANSWERED =
      Status.CANCELLED.withDescription("a copy of the read was answered");
  private static final Status STUCK =
      Status.UNAVAILABLE.withDescription(
          "the load balancer may have chosen a faulty member, while others respond");

  private final HealthContext context;
  private final Scheduler scheduler;

  /** Copies that help earn more than they cost. If all members are slow, the budget runs out. */
  private int budget = INITIAL_BUDGET;

  private int refilledAt;

  LateCallRepeater(HealthContext context, Scheduler scheduler) {
    this.context = context;
    this.scheduler = scheduler;
  }

  /**
   * Looks at the calls on one connection.
   *
   * @param member the same connection, or its successor if it takes no more probes. nginx retires a
   *     connection after 1,000 requests
   */
  void check(
      EndpointConnection connection,
      MonitoredConnection member,
      BalancedRequests balanced,
      int tick) {
    refill(tick);
    if (connection.health().isDefragmenting() || connection.isReceiving()) {
      return;
    }
    int late = member.health().liveness().within(balanced.lateAfter(), 2);
    for (AttemptStream call : connection.attempts()) {
      CallAttempt attempt = call.attempt();
      boolean isLogin = call.kind() == CallAttempt.Kind.LOGIN;
      if (waited(call) <= late || call.isEvicted() || !(call.mayMove(tick) || isLogin)) {
        continue;
      }
      Hedge hedge = attempt.hedge();
      if (attempt.isSuperseded()) {
        budget = Math.min(budget + 2 * call.copies(), MAX_BUDGET);
        call.evict(ANSWERED); // or a frozen member would collect all streams of the connection
      } else if (hedge != null) {
        copyIfDue(member, balanced, call, hedge, late);
      } else if (!attempt.isCopy()) {
        evictIfDue(member, balanced, call, Math.max(late, isLogin ? LoginPatience.MOVE / 2 : 0));
      }
    }
  }

  /** The uploads ahead of a read may be stuck at a faulty member, and a copy does no harm. */
  private int waited(AttemptStream call) {
    int now = context.clock().now();
    return call.attempt().hedge() == null
        ? call.waited(now)
        : Math.max(call.waited(now), call.age(now) - MAX_READ_ALLOWANCE);
  }

  private void refill(int tick) {
    int earned = (tick - refilledAt) / REFILL_TICKS;
    refilledAt += earned * REFILL_TICKS;
    budget = Math.max(budget, Math.min(budget + earned, INITIAL_BUDGET));
  }

  private void copyIfDue(
      MonitoredConnection member,
      BalancedRequests balanced,
      AttemptStream read,
      Hedge hedge,
      int late) {
    int pause = (hedge.isSmall() ? 1 : 2) * (late + (int) context.slowReads().average());
    int even = hedge.isSmall() ? EVEN_SMALL_COPIES : EVEN_LARGE_COPIES;
    int number = read.copies() + 1;
    int overdue = waited(read) - pause * (number + (LATER_COPIES - 1) * Math.max(0, number - even));
    if (overdue > 0 && budget > 0 && (hedge.isSmall() || isFaultShown(member, balanced, overdue))) {
      budget--;
      read.copySent();
      scheduler.execute(() -> hedge.send(member.connection().member()));
    }
  }

  private void evictIfDue(
      MonitoredConnection member, BalancedRequests balanced, AttemptStream call, int late) {
    int doublings =
        Math.max(0, call.attempt().request().previousAttempts() - EVEN_EVICTIONS + 2) / 2;
    double usual = (call.isWrite() ? context.slowWrites() : context.slowReads()).average();
    int overdue = waited(call) - ((2 * (late + (int) usual)) << Math.min(doublings, MAX_DOUBLINGS));
    if (overdue > 0 && isFaultShown(member, balanced, overdue)) {
      member.prober().skipTurns();
      call.evict(STUCK);
    }
  }

  private boolean isFaultShown(MonitoredConnection member, BalancedRequests balanced, int overdue) {
    if (!balanced.hasFaultyMember()
        && (overdue <= PROBING_TICKS || scheduler.random().nextInt(4) == 0)) {
      member.prober().quorum();
    }
    return balanced.hasFaultyMember();
  }
}
