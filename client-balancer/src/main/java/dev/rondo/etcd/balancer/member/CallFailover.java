package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.Budget;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.Limits.L7Limits;
import dev.rondo.etcd.balancer.health.Limits.LoginLimits;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.PendingWrite;
import dev.rondo.etcd.balancer.health.WantedAction;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.routing.RoutingRules;
import dev.rondo.etcd.balancer.routing.RoutingRules.Traffic;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.Hedge;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import io.grpc.Status;

/**
 * Fails over calls that are waiting at a faulty member, according to the {@link RoutingRules}. It
 * either evicts an attempt (cancels it, so that the call is retried on another member), or hedges a
 * read (sends it again while the original keeps waiting).
 *
 * <p>If a call's member is <em>overtaken</em>, which means that other members have been shown to do
 * better, the call's first failover can be immediate. For any further failover, the call must also
 * be <em>stuck</em>, which means that it has waited far longer than usual.
 *
 * <p>Behind an L7 load balancer, the retry or the hedged read is sent on the same connection, so
 * that the load balancer chooses a member again. A single-key read is cheap, so it is hedged
 * whenever it is overdue and the budget allows. Any other call may be slow just because it is
 * large, so it is only repeated after probes have shown that a member is faulty.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class CallFailover {
  private static final Status ANSWERED =
      Status.CANCELLED.withDescription("another request for the same hedged read was answered");
  private static final Status SILENT =
      because("the member has not responded to a probe yet, but another endpoint has");
  private static final Status CANNOT_READ =
      because("the member cannot serve reads, but other endpoints can");
  private static final Status NO_QUORUM =
      because("the member has no quorum, but other members have");
  private static final Status MISDIRECTED =
      because(
          "the load balancer may have sent the request to a faulty member, since other members"
              + " respond");
  private static final Status LOST =
      because(
          "the request was probably lost on its way to the leader, because the member has answered"
              + " later requests");
  private static final Status VOID_TOKEN =
      because(
          "etcd does not answer requests with this authentication token, which was probably issued"
              + " before etcd was restored from a backup");

  private final Scheduler scheduler;
  private final MonitoredBalancer balancer;
  private final Budget hedgesBehindL7;

  CallFailover(Scheduler scheduler, MonitoredBalancer balancer) {
    this.scheduler = scheduler;
    this.balancer = balancer;
    this.hedgesBehindL7 = new Budget(L7Limits.HEDGES, scheduler::nanoTime);
  }

  private static Status because(String reason) {
    return Status.UNAVAILABLE.withDescription(reason);
  }

  /**
   * Checks each attempt that is in flight on {@code connection}, and evicts or hedges it if
   * necessary. Called once per tick.
   *
   * @param probed the connection on which probes are sent. This is {@code connection} itself, or
   *     another connection if {@code connection} has ended
   */
  void check(EndpointConnection connection, ConnectedMember probed) {
    if (findLostWrites(connection, probed.connection())) {
      probed.quorum().probe();
    }
    MemberVerdict verdict = connection.health().verdict();
    boolean isOvertaken = RoutingRules.isOvertaken(verdict);
    boolean mayBeStuck = isOvertaken && !connection.isSaturated();
    boolean mayRepeat =
        connection.health().isL7LoadBalancer()
            && !connection.health().isDefragmenting()
            && !connection.isReceiving();
    for (AttemptStream call : connection.attempts()) {
      Token awaited = call.awaitedToken();
      connection.suspectToken(awaited);
      if (awaited != null && awaited.isHanging()) {
        call.evict(VOID_TOKEN);
      } else if (call.attempt().isLost()) {
        call.evict(LOST);
      } else if (isOvertaken && mustFailOver(call, mayBeStuck && isStuck(call), verdict)) {
        call.evict(reason(verdict, call));
      } else if (mayRepeat && !call.isEvicted() && (call.mayFailOver() || call.isLogin())) {
        repeatIfLate(call, probed);
      }
    }
  }

  /**
   * Advances the detection of lost writes by one tick for the writes on {@code connection}, and
   * returns whether a quorum probe should be sent on {@code probed}.
   *
   * <p>Raft does not tell a follower that a forwarded write was dropped. Without this detection, a
   * lost write would only fail after etcd's own timeout of 7 s.
   */
  static boolean findLostWrites(EndpointConnection connection, EndpointConnection probed) {
    if (!probed.isFree()
        || connection.isUnresponsive()
        || connection.health().isDefragmenting()
        || connection.isSaturated()) {
      return false;
    }
    boolean isProbeDue = false;
    for (AttemptStream stream : connection.attempts()) {
      PendingWrite write = stream.attempt().write();
      if (write != null && stream.isUnanswered()) {
        // without a token, the client may not be told the new leader
        if (stream.isLogin() && !connection.isEnded()) {
          write.loginMetElection(
              stream.hasSeenElection(), connection.health(), stream.startNanos());
        }
        isProbeDue |= write.tick(stream.waitedAfterAllUploads(), probed.health());
      }
    }
    return isProbeDue;
  }

  /** Hedges a read unless the budget is used up. Prefers another member. */
  void hedge(AttemptStream read, Hedge hedge, Budget budget) {
    if (budget.trySpend()) {
      read.hedgeSent();
      scheduler.execute(() -> hedge.send(read.connection().member()));
    }
  }

  /**
   * Refills the budget for hedged reads behind an L7 load balancer. Reads that were hedged during
   * the election have used up the budget without helping, and the budget is needed right after the
   * election.
   */
  void leaderChanged() {
    hedgesBehindL7.earn(L7Limits.HEDGES.burst());
  }

  private boolean mustFailOver(AttemptStream call, boolean isStuck, MemberVerdict verdict) {
    CallAttempt attempt = call.attempt();
    // An abandoned write is not retried, so no leader is required, only a voter that responds.
    RequiredMember required =
        call.mayFailOver() ? attempt.request().requiredMember() : RequiredMember.VOTERS;
    boolean isLinearizable =
        required == RequiredMember.QUORUM && !attempt.isSuperseded() && call.waited() >= 0;
    Traffic traffic = isStuck || isLinearizable ? Traffic.STUCK_CALL : Traffic.CALL;
    return (isStuck || (call.mayFailOver() && attempt.earlierEvictions() == 0))
        && RoutingRules.mustFailOver(traffic, verdict, balancer.targets().get().verdicts(required));
  }

  /**
   * Returns whether the call has waited long enough to count as stuck. A write that cannot be
   * retried is stuck only after the other members have elected a new leader, and that leader has
   * had time to commit the write.
   */
  private static boolean isStuck(AttemptStream call) {
    MemberHealth health = call.connection().health();
    if (call.isLogin()) {
      return health.wants(WantedAction.FAIL_OVER_LOGINS);
    } else if (call.mayFailOver()) {
      return (call.isWrite() ? call.waited() : call.age())
          >= health.limits().stuckCall(call.attempt().earlierEvictions());
    }
    PendingWrite write = call.attempt().write();
    return call.kind() == CallAttempt.Kind.WRITE
        && write != null
        && write.hasOutlastedElection(health.clock());
  }

  private static Status reason(MemberVerdict verdict, AttemptStream call) {
    if (verdict == MemberVerdict.SILENT) {
      return SILENT;
    }
    return call.isWrite() || call.isLogin() ? NO_QUORUM : CANNOT_READ;
  }

  /**
   * Sends an overdue call to the L7 load balancer again, so that the load balancer may route it to
   * another member. Also cancels requests for reads that have already been answered.
   */
  private void repeatIfLate(AttemptStream call, ConnectedMember probed) {
    CallAttempt attempt = call.attempt();
    Hedge hedge = attempt.hedge();
    Limits limits = probed.health().limits();
    long pause =
        Math.max(
            limits.repeatBehindL7(call.isWrite()), call.isLogin() ? LoginLimits.FIRST_PROBE : 0);
    if (attempt.isSuperseded()) {
      if (call.waited() > limits.lateBehindL7()) {
        hedgesBehindL7.earn(2 * call.hedges());
        call.evict(ANSWERED); // otherwise a frozen member would tie up all HTTP/2 streams
      }
    } else if (hedge != null) {
      // Limit the extra time that a read gets for large requests ahead of it. Those requests may be
      // stuck at a faulty member, and hedging the read does no harm.
      long waited = Math.max(call.waited(), call.age() - Limits.MAX_ESTIMATE);
      long due = (call.hedges() + 1) * pause;
      if (hedge.isSmall()
          ? waited > due
          : waited > Limits.backedOff(2 * due, call.hedges()) && probed.quorum().isFaultShown()) {
        hedge(call, hedge, hedgesBehindL7);
      }
    } else if (!attempt.isHedge()) {
      long due = Limits.backedOff(2 * pause, attempt.request().previousAttempts());
      if (call.waited() > due && probed.quorum().isFaultShown()) {
        probed.sender().advanceLoadBalancer();
        call.evict(MISDIRECTED);
      }
    }
  }
}
