package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.HealthContext;
import dev.rondo.etcd.balancer.health.LivenessSettings;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.PendingWrite;
import dev.rondo.etcd.balancer.routing.PickTargets;
import dev.rondo.etcd.balancer.routing.RoutingRules;
import dev.rondo.etcd.balancer.routing.RoutingRules.Traffic;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import io.grpc.Status;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Takes calls away from a member, as the {@link RoutingRules} say. A call moves once as soon as its
 * member is overtaken. After that it has to be stuck, for twice as long each time, or it would
 * never finish while all members stall in turn.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class CallMover {
  /** The next leader may still commit a write, and the member may still learn of that. */
  private static final int TICKS_AFTER_ELECTION = LivenessSettings.ticks(Duration.ofSeconds(1));

  private static final Status SILENT =
      Status.UNAVAILABLE.withDescription(
          "the member has not responded to a probe yet, but another endpoint has");
  private static final Status CANNOT_READ =
      Status.UNAVAILABLE.withDescription("the member cannot serve reads, but other endpoints can");
  private static final Status NO_QUORUM =
      Status.UNAVAILABLE.withDescription("the member has no quorum, but other members have");

  private final HealthContext context;

  CallMover(HealthContext context) {
    this.context = context;
  }

  void check(EndpointConnection connection, PickTargets targets, int tick) {
    MemberVerdict verdict = connection.health().verdict();
    if (!RoutingRules.isOvertaken(verdict)) {
      return;
    }
    for (AttemptStream call : connection.attempts()) {
      if (call.kind() == CallAttempt.Kind.LOGIN && LoginPatience.isOver(call, targets.voters())) {
        call.evict(SILENT);
      }
      Traffic traffic = traffic(call, connection, tick);
      // A write that is given up is not retried, so it needs no leader, only a member that answers.
      RequiredMember required =
          call.mayMove(tick) ? call.attempt().request().requiredMember() : RequiredMember.VOTERS;
      if (traffic != null && RoutingRules.mustLeave(traffic, verdict, targets.verdicts(required))) {
        call.evict(reason(verdict, call));
      }
    }
  }

  /** Returns what an attempt counts as; null if it stays whatever the verdict. */
  private @Nullable Traffic traffic(AttemptStream call, EndpointConnection connection, int tick) {
    if ((isStuck(call, tick) || isStrandedLogin(call, connection.health()))
        && !connection.isSaturated(tick)) {
      return Traffic.STUCK_CALL;
    }
    CallAttempt attempt = call.attempt();
    if (!call.mayMove(tick) || attempt.earlierEvictions() > 0) {
      return null;
    }
    return attempt.request().requiredMember() == RequiredMember.QUORUM
            && !attempt.isSuperseded()
            && call.waited(tick) >= 0
        ? Traffic.LINEARIZABLE_READ
        : Traffic.CALL;
  }

  /** A write that cannot be retried is stuck only once the other members have a new leader. */
  private boolean isStuck(AttemptStream call, int tick) {
    if (call.mayMove(tick)) {
      int limit = context.slowReads().ticks() << call.attempt().earlierEvictions();
      return (call.isWrite() ? call.waited(tick) : call.age(tick)) >= limit;
    }
    PendingWrite write = call.attempt().write();
    return call.kind() == CallAttempt.Kind.WRITE
        && write != null
        && write.ticksSinceElection(tick) >= TICKS_AFTER_ELECTION;
  }

  /**
   * A login leaves a member that responds promptly, but has no quorum. It does so only once,
   * because etcd goes on hashing the password, and a member that is busy with that may look the
   * same.
   */
  private static boolean isStrandedLogin(AttemptStream call, MemberHealth health) {
    return call.kind() == CallAttempt.Kind.LOGIN
        && call.attempt().earlierEvictions() == 0
        && health.verdict() == MemberVerdict.ISOLATED
        && health.freshness().awaitedTicks() >= LoginPatience.MOVE
        && health.responseTime().isPromptSince(health.freshness().behindSince());
  }

  private static Status reason(MemberVerdict verdict, AttemptStream call) {
    if (verdict == MemberVerdict.SILENT) {
      return SILENT;
    }
    return call.isWrite() || call.kind() == CallAttempt.Kind.LOGIN ? NO_QUORUM : CANNOT_READ;
  }
}
