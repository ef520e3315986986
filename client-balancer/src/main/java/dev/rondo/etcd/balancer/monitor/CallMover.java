package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.PendingWrite;
import dev.rondo.etcd.balancer.health.WantedAction;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.limits.Budget;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.Limits.BalancerLimits;
import dev.rondo.etcd.balancer.limits.Limits.LoginLimits;
import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.balancer.routing.RoutingRules;
import dev.rondo.etcd.balancer.routing.RoutingRules.Traffic;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.Hedge;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import io.grpc.Status;

/**
 * Sends calls elsewhere, as the {@link RoutingRules} say: it evicts them, so that they are retried,
 * or copies them. A call moves once as soon as its member is overtaken. After that it has to be
 * stuck.
 *
 * <p>Behind a balancer of requests, "elsewhere" is the same connection. A read of one key costs
 * little, and needs only room in the budget. Any other call may be late because it is large, so
 * probes have to show first that a member is faulty.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class CallMover {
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
  private final Budget balancedCopies;

  CallMover(Scheduler scheduler, MonitoredBalancer balancer) {
    this.scheduler = scheduler;
    this.balancer = balancer;
    this.balancedCopies = new Budget(BalancerLimits.COPIES, scheduler::nanoTime);
  }

  private static Status because(String reason) {
    return Status.UNAVAILABLE.withDescription(reason);
  }

  /**
   * Looks at the attempts on one connection.
   *
   * @param witness the same connection, or another one if it takes no more probes
   */
  void check(EndpointConnection connection, MonitoredConnection witness) {
    if (findLostWrites(connection, witness.connection())) {
      witness.quorum().probe();
    }
    MemberVerdict verdict = connection.health().verdict();
    boolean isOvertaken = RoutingRules.isOvertaken(verdict);
    boolean mayBeStuck = isOvertaken && !connection.isSaturated();
    boolean mayRepeat =
        connection.health().isBalancer()
            && !connection.health().isDefragmenting()
            && !connection.isReceiving();
    for (AttemptStream call : connection.attempts()) {
      Token awaited = call.awaitedToken();
      connection.doubt(awaited);
      if (awaited != null && awaited.isVoid()) {
        call.evict(VOID_TOKEN);
      } else if (call.attempt().isLost()) {
        call.evict(LOST);
      } else if (isOvertaken && mustLeave(call, mayBeStuck && isStuck(call), verdict)) {
        call.evict(reason(verdict, call));
      } else if (mayRepeat && !call.isEvicted() && (call.mayMove() || call.isLogin())) {
        repeatIfLate(call, witness);
      }
    }
  }

  /**
   * Counts a tick for the writes of a connection, and returns whether the witness should get a
   * quorum probe. Raft does not tell a follower that a forwarded write was dropped, so etcd would
   * respond only after its own timeout of seven seconds.
   */
  static boolean findLostWrites(EndpointConnection connection, EndpointConnection witness) {
    if (!witness.isFree()
        || connection.isUnresponsive()
        || connection.health().isDefragmenting()
        || connection.isSaturated()) {
      return false;
    }
    boolean isProbeDue = false;
    for (AttemptStream stream : connection.attempts()) {
      PendingWrite write = stream.attempt().write();
      if (write != null && stream.isUnanswered()) {
        if (stream.isLogin() && !connection.isEnded()) { // without a token, no leader may be named
          write.loginMetElection(stream.hasMetElection(), connection.health(), stream.startNanos());
        }
        isProbeDue |= write.tick(stream.waitedAfterAllUploads(), witness.health());
      }
    }
    return isProbeDue;
  }

  /** Sends a copy of a read, to another member if there is one, unless the budget is used up. */
  void copy(AttemptStream read, Hedge hedge, Budget budget) {
    if (budget.trySpend()) {
      read.copySent();
      scheduler.execute(() -> hedge.send(read.connection().member()));
    }
  }

  /** Copies that were sent during an election could not help, and are needed just after it. */
  void leaderChanged() {
    balancedCopies.earn(BalancerLimits.COPIES.burst());
  }

  private boolean mustLeave(AttemptStream call, boolean isStuck, MemberVerdict verdict) {
    CallAttempt attempt = call.attempt();
    // A write that is given up is not retried, so it needs no leader, only a member that answers.
    RequiredMember required =
        call.mayMove() ? attempt.request().requiredMember() : RequiredMember.VOTERS;
    boolean isLinearizable =
        required == RequiredMember.QUORUM && !attempt.isSuperseded() && call.waited() >= 0;
    Traffic traffic = isStuck || isLinearizable ? Traffic.STUCK_CALL : Traffic.CALL;
    return (isStuck || (call.mayMove() && attempt.earlierEvictions() == 0))
        && RoutingRules.mustLeave(traffic, verdict, balancer.targets().get().verdicts(required));
  }

  /** A write that cannot be retried is stuck only once the other members have a new leader. */
  private static boolean isStuck(AttemptStream call) {
    MemberHealth health = call.connection().health();
    if (call.isLogin()) {
      return health.wants(WantedAction.MOVE_LOGINS);
    } else if (call.mayMove()) {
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

  /** Has a balancer of requests choose again. */
  private void repeatIfLate(AttemptStream call, MonitoredConnection witness) {
    CallAttempt attempt = call.attempt();
    Hedge hedge = attempt.hedge();
    Limits limits = witness.health().limits();
    long pause =
        Math.max(
            limits.repeatAtBalancer(call.isWrite()), call.isLogin() ? LoginLimits.FIRST_PROBE : 0);
    if (attempt.isSuperseded()) {
      if (call.waited() > limits.lateAtBalancer()) {
        balancedCopies.earn(2 * call.copies());
        call.evict(ANSWERED); // or a frozen member would collect all streams of the connection
      }
    } else if (hedge != null) {
      // The uploads ahead of a read may be stuck at a faulty member, and a copy does no harm.
      long waited = Math.max(call.waited(), call.age() - Limits.MAX_ESTIMATE);
      long due = (call.copies() + 1) * pause;
      if (hedge.isSmall()
          ? waited > due
          : waited > Limits.backedOff(2 * due, call.copies()) && witness.isFaultShown()) {
        copy(call, hedge, balancedCopies);
      }
    } else if (!attempt.isCopy()) {
      long due = Limits.backedOff(2 * pause, attempt.request().previousAttempts());
      if (call.waited() > due && witness.isFaultShown()) {
        witness.probes().skipTurns();
        call.evict(MISDIRECTED);
      }
    }
  }
}
