package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.Limits.TICK;
import static dev.rondo.etcd.balancer.health.WantedAction.CHECK_HEALTH;
import static dev.rondo.etcd.balancer.health.WantedAction.DISCONNECT;
import static dev.rondo.etcd.balancer.health.WantedAction.GIVE_UP_CALLS;
import static dev.rondo.etcd.balancer.health.WantedAction.GIVE_UP_WATCHES;
import static dev.rondo.etcd.balancer.health.WantedAction.GIVE_UP_WRITES;
import static dev.rondo.etcd.balancer.health.WantedAction.HOLD_WRITES;
import static dev.rondo.etcd.balancer.health.WantedAction.PROBE_QUORUM;
import static dev.rondo.etcd.balancer.health.WantedAction.PROBE_STATUS;

import dev.rondo.etcd.balancer.health.ConnectionState.Purpose;
import dev.rondo.etcd.balancer.health.ConnectionState.WaitingRequest;
import dev.rondo.etcd.balancer.health.Limits.FailoverLimits;
import dev.rondo.etcd.balancer.health.Limits.UploadLimits;
import dev.rondo.etcd.balancer.health.Liveness.Elsewhere;
import dev.rondo.etcd.balancer.health.Liveness.Probed;
import dev.rondo.etcd.balancer.health.Liveness.Quiet;
import dev.rondo.etcd.balancer.health.MemberEvidence.HealthReply;
import dev.rondo.etcd.balancer.health.MemberEvidence.Owed;
import java.util.OptionalLong;

/**
 * Detects members that have stopped responding although their TCP connection is still open, and
 * decides when to disconnect from them. {@code JudgeTest} has the resulting times for each case
 * below.
 *
 * <h2>A frozen member</h2>
 *
 * <p>Suppose that a follower freezes, the client then sends it a call, and the other members are
 * healthy:
 *
 * <ol>
 *   <li>After {@link Limits#quiet} without data, the client sends the follower a status probe.
 *   <li>One tick later, the client probes the other members too. Their responses prove that the
 *       client's own machine and network are working.
 *   <li>When the probe has been unanswered for {@link Limits#probeWait} and another member has
 *       responded, the follower gets the verdict {@code SILENT}: it gets no new calls, and its
 *       streams and retryable calls fail over. The client also sends it a gRPC health check.
 *   <li>When the probe has been unanswered for {@link Limits#disconnect}, and the health check is
 *       unanswered too, the client disconnects.
 * </ol>
 *
 * <p>Any data from the member, other than a health check response, resets these steps.
 *
 * <p>The client waits longer before step 4 than before step 3, because a needless disconnect costs
 * more than a needless failover. A read that fails over is only repeated, whereas a disconnect can
 * make writes fail with an unknown outcome. Step 3 waits for more round trips, though, so for a
 * distant member step 4 can come first. The disconnect itself then makes the streams and retryable
 * calls fail over.
 *
 * <h2>When the disconnect comes later</h2>
 *
 * <p>In the following cases, the member may not be frozen, or there is no hurry. The client then
 * waits until the probe has been unanswered for {@link Limits#fallbackDisconnect}:
 *
 * <ul>
 *   <li>No other member responds, or no other member is connected. The fault may be on the client's
 *       side, so the member does not get the verdict {@code SILENT} either.
 *   <li>The member answers health checks with {@code SERVING}. etcd answers those from memory,
 *       whereas a status probe has to wait for the disk, so the member is alive and probably has a
 *       slow disk. It still becomes {@code SILENT}. (If it answers {@code NOT_SERVING} while
 *       another member responds, the client disconnects immediately.)
 *   <li>The network may be saturated by a large response or by the client's own overdue requests.
 *   <li>The member was probed only for comparison (step 2) or after an election, and owes no other
 *       response. Nothing is waiting there, so an early disconnect would not speed up any call. If
 *       a call does arrive, the wait of step 4 counts from then.
 * </ul>
 *
 * <p>Time in which the connection's event loop was blocked also postpones the disconnect, up to the
 * same limit. If large requests were sent before the probe, their estimated transfer time is added
 * to all waits that follow the probe.
 *
 * <h2>New plain writes</h2>
 *
 * <p>A member that is not {@code SILENT} still gets calls, and that includes every member while the
 * client's own network is down. But a plain write that has been sent into a dead connection ends
 * with an unknown outcome. So once the probe has been unanswered for {@link Limits#disconnect}, the
 * client holds new plain writes back, whether or not other members respond. It does not do so if
 * the member has answered a health check, because the connection then works, and holding the writes
 * would only make them miss the member's next disk write.
 *
 * <h2>What starts the check</h2>
 *
 * <p>The steps begin only when the member owes a response. A member that this client is
 * defragmenting is not expected to respond. If no call is waiting, a frozen member is found as
 * follows:
 *
 * <ul>
 *   <li><b>The member only serves watches.</b> An open watch is not owed a response, because its
 *       keys may simply not change. The steps begin when a watch heartbeat has been unanswered for
 *       {@link Limits#SILENT_QUORUM_PROBE}. {@link LagRules} has usually made the watches fail over
 *       by then.
 *   <li><b>The connection is idle.</b> The status probe that keeps the connection warm takes the
 *       place of step 1. A freeze can thus go unnoticed for {@link Limits#IDLE}.
 * </ul>
 *
 * <h2>Calls that outlast the disconnect</h2>
 *
 * <p>A disconnect abandons the connection, but does not always close it. The client routes no more
 * calls to it, cancels its streams and retryable calls, and starts to reconnect. Calls that are
 * impossible or costly to retry, such as plain writes, keep waiting. Until they have ended, the TCP
 * connection stays open, and the client keeps sending probes and health checks on it.
 *
 * <p>The client gives these calls up once the member has been silent for {@link
 * Limits#probeTimeout} while another member responds, and either a new leader has been elected or
 * TCP has had time for its {@linkplain Limits#retransmissions retransmissions}. For a write, the
 * cluster must also have shown that it works without the member: it has elected a new leader, or
 * another member has answered a quorum probe that the client sends for this purpose. For example:
 *
 * <ul>
 *   <li>At a frozen follower, or at a leader that only this client cannot reach, plain writes end
 *       after the retransmissions.
 *   <li>If at first no member responded, plain writes end later, because TCP's retransmissions are
 *       far apart by then.
 *   <li>At a frozen leader, writes wait until the other members have elected a new leader.
 *   <li>At a member that keeps answering health checks, each answer restarts the count, so the
 *       calls can wait until their own deadlines. ({@code CallFailover} still gives up a write one
 *       election timeout after a new leader has been elected.)
 * </ul>
 *
 * <p>A watch that could not resume elsewhere also keeps the connection open. The client gives it up
 * after {@link FailoverLimits#STRANDED_WATCH_IN_SILENCE} without a sign of life.
 *
 * <p>The client also gives up these calls and watches if the event loop has been blocked for {@link
 * Limits#fallbackDisconnect}, because a new connection can use another event loop.
 */
final class SilenceRules {
  private SilenceRules() {}

  static void apply(Assessment member) {
    if (member.life.isHeard()) {
      member.liveness = new Quiet(0);
    } else if (member.liveness instanceof Quiet quiet) {
      long time = isNeeded(member) ? quiet.time() + TICK : 0;
      boolean isProbed = time >= member.limits.quiet() || member.life.owed() == Owed.PROBE_RESPONSE;
      member.liveness = isProbed ? new Probed(/* isNeeded= */ true) : new Quiet(time);
    } else if (member.liveness instanceof Probed before) {
      // The check continues even if the calls that started it have failed over.
      Probed probed = tickLater(member, before);
      member.liveness = probed;
      act(member, probed);
    }
    if (member.liveness instanceof Quiet
        && (member.isAnyOther(SilenceRules::needsComparison) || mayBeFormerLeader(member))
        && member.connection.isFree()) {
      member.liveness = new Probed(/* isNeeded= */ false);
    }
    // Ask for a probe at every tick. Probes time out, and one must be in flight when the member
    // resumes. The prober ignores the request while a probe is in flight.
    member.wantIf(PROBE_STATUS, member.liveness instanceof Probed);
    member.wantIf(PROBE_STATUS, LoginTimeouts.needsTerm(member));
  }

  /**
   * Returns whether the client is waiting for a response that the member should be able to send.
   */
  private static boolean isNeeded(Assessment member) {
    boolean isDue =
        member.life.owed() != Owed.NOTHING
            || LagRules.mayBeSilent(member)
            || member.connection.has(request -> untilDue(member, request) <= 0);
    return isDue && !member.connection.has(Purpose.DEFRAGMENTATION);
  }

  /**
   * Returns the time until the member owes a response to this request, so that silence counts
   * against it. That is immediately for most calls, later for a login, and never for an open
   * stream.
   */
  static long untilDue(Assessment member, WaitingRequest request) {
    return switch (request.purpose()) {
      case WATCHES, RENEWALS -> Long.MAX_VALUE;
      case LOGIN -> LoginTimeouts.untilProbe(member, request);
      default -> 0;
    };
  }

  /**
   * Returns whether the other members should be probed now, for comparison with this silent member.
   * They are probed one tick after this member. While this member's probe may be queued behind the
   * client's own requests, they are probed repeatedly, in order to detect a new leader.
   *
   * <p>A member that was itself probed only for comparison triggers no probes. Otherwise slow
   * members would keep triggering probes of each other.
   */
  private static boolean needsComparison(Assessment member) {
    return member.former.liveness() instanceof Probed probed
        && probed.isNeeded()
        && !member.life.isHeard()
        && (probed.waited() == 0
            || (probed.waited() % Limits.COMPARISON_INTERVAL == 0
                && (probed.allowance() > 0 || isLinkCongested(member))));
  }

  /**
   * Returns whether an election may have lost a write at another member, and this idle member has
   * not been heard since. It may be a frozen former leader. A probe usually shows that in time for
   * the write's retry to avoid it.
   */
  private static boolean mayBeFormerLeader(Assessment member) {
    return member.life.hasNewLeader()
        && !member.life.isHeard()
        && member.connection.requests().isEmpty()
        && member.isAnyOther(other -> other.connection.has(Purpose.REPEATABLE_WRITE));
  }

  /**
   * Advances the state of a silent member by one tick. A new leader cancels the extra time for
   * uploads.
   *
   * <p>{@code silentFor} is the time for which the member has shown no sign of life while a
   * response was needed. An answered health check sets it to minus one probe timeout, whatever its
   * value was, so the extra time from several answers does not accumulate.
   */
  private static Probed tickLater(Assessment member, Probed before) {
    long allowance = before.waited() == 0 ? member.life.allowance() : before.allowance();
    boolean isNeeded = before.isNeeded() || isNeeded(member);
    boolean isAlive =
        switch (member.life.healthReply()) {
          case SERVING, NOT_SERVING -> true;
          case NOT_ASKED, AWAITED -> false;
        };
    // Behind an L7 load balancer, the answer may come from any member.
    long silentFor =
        isAlive && !member.connection.isL7LoadBalancer()
            ? -member.limits.probeTimeout()
            : before.silentFor();
    return new Probed(
        before.waited() + TICK,
        member.life.hasNewLeader() && before.waited() > 0 ? 0 : allowance,
        isNeeded,
        isNeeded ? silentFor + TICK : 0,
        before.isAlive() || isAlive,
        before.stalled() + Math.min(member.connection.stalledFor(), TICK),
        elsewhere(member, before));
  }

  /**
   * Updates what the other members have shown since this member was probed. Their responses do not
   * count against this member while a large response is arriving on any connection. That response
   * may saturate a shared network, so this member's answer may just be queued behind it.
   */
  private static Elsewhere elsewhere(Assessment member, Probed probed) {
    Elsewhere before = probed.elsewhere();
    boolean isHeard = member.isAnyOther(other -> other.life.isHeard());
    boolean isComparable =
        isHeard
            && member.connection.isOpen()
            && !member.isAny(each -> each.connection.isSaturated());
    boolean hasQuorum =
        probed.isOverdue(member.limits)
            && member.isAnyOther(
                other ->
                    !other.quorum.isLeaderless() && other.quorum.sinceSettled() <= probed.waited());
    return new Elsewhere(
        timeSince(isHeard, before.heardFor()),
        before.isComparable() || isComparable,
        member.life.hasNewLeader() ? Limits.HEAD_START : timeSince(hasQuorum, before.quorumFor()),
        before.hasNewLeader() || member.life.hasNewLeader());
  }

  /**
   * Advances a timer that starts at the first tick in which {@code happensNow} is true. Its value
   * is -1 until then.
   */
  private static long timeSince(boolean happensNow, long atLastTick) {
    return atLastTick >= 0 ? atLastTick + TICK : happensNow ? 0 : -1;
  }

  /** Chooses the actions for a member whose status probe is still unanswered. */
  private static void act(Assessment member, Probed probed) {
    Limits limits = member.limits;
    Elsewhere elsewhere = probed.elsewhere();
    member.wantIf(CHECK_HEALTH, isHealthCheckDue(member, probed));
    member.wantIf(DISCONNECT, isUnresponsive(member, probed));

    member.wantIf(
        HOLD_WRITES, !probed.isAlive() && probed.waited() >= holdTime(member) + probed.allowance());
    trackBackoff(member, probed);
    giveUpWaiting(member, probed);
    // The member may be a leader that is only paused. Before a write to it is given up, check
    // whether the other members have a quorum without it.
    if (probed.isOverdue(limits)
        && elsewhere.isHeard()
        && elsewhere.quorumFor() < 0
        && member.connection.has(Purpose.PLAIN_WRITE)) {
      member.others.forEach(other -> other.wantIf(PROBE_QUORUM, !other.quorum.isLeaderless()));
    }
  }

  /** Returns how long the status probe may be unanswered before new plain writes are held back. */
  private static long holdTime(Assessment member) {
    return member.networkLimits().disconnect();
  }

  /**
   * Estimates TCP's backoff while no member responds, which suggests that the client's network is
   * down. TCP keeps doubling its retransmission interval, so its next retransmission can come as
   * long after the outage as the outage has lasted. The estimate outlives the silence, because the
   * member's data may get through long before the client's data does.
   */
  private static void trackBackoff(Assessment member, Probed probed) {
    long backoff =
        Math.min(probed.waited(), Limits.MAX_TCP_BACKOFF)
            + member.networkLimits().retransmissions()
            - 2 * Limits.PROMPT;
    if (!probed.elsewhere().isHeard() && !probed.isAlive() && !isBackingOff(member, backoff)) {
      member.backoffUntil = OptionalLong.of(member.now + backoff);
    }
  }

  /** Returns whether TCP may still be waiting to retransmit when {@code time} has passed. */
  private static boolean isBackingOff(Assessment member, long time) {
    return member.backoffUntil.stream().anyMatch(until -> until - member.now > time);
  }

  /** Decides whether to give up the calls and watches that have outlasted the disconnect. */
  private static void giveUpWaiting(Assessment member, Probed probed) {
    Limits limits = member.limits;
    Elsewhere elsewhere = probed.elsewhere();
    if (member.connection.stalledFor() >= limits.fallbackDisconnect()) {
      // The connection's event loop has stopped, and a new connection can run on another one. It
      // does not matter whether other members respond.
      member.want(GIVE_UP_CALLS);
      member.want(GIVE_UP_WRITES);
      member.want(GIVE_UP_WATCHES);
    } else if (probed.isSilentAlone(limits)) {
      boolean hasRetransmitted =
          probed.waited() >= member.networkLimits().retransmissions() && !isBackingOff(member, 0);
      if (hasRetransmitted || elsewhere.hasNewLeader()) {
        member.want(GIVE_UP_CALLS);
        member.wantIf(GIVE_UP_WRITES, elsewhere.quorumFor() >= Limits.HEAD_START);
      }
      member.wantIf(
          GIVE_UP_WATCHES,
          hasRetransmitted && probed.aloneFor() >= FailoverLimits.STRANDED_WATCH_IN_SILENCE);
    }
  }

  /**
   * Returns whether to send a gRPC health check, which tells a slow disk from a frozen process. It
   * is due after a quarter of the probe timeout, so that the answer can arrive before the
   * disconnect. If no other member responds, the answer is needed only by the {@link #holdTime}, so
   * the health check is due after half of that time.
   *
   * <p>An L7 load balancer can route the health check to any member. The answer then shows only
   * that the connection works, so one answer is enough.
   */
  private static boolean isHealthCheckDue(Assessment member, Probed probed) {
    return member.life.healthReply() == HealthReply.NOT_ASKED
        && member.connection.isOpen()
        && !(member.connection.isL7LoadBalancer() && probed.isAlive())
        && probed.aloneFor() >= Math.max(TICK, Limits.wholeTicks(member.limits.probeTimeout() / 4))
        && (probed.elsewhere().isHeard() || probed.waited() >= holdTime(member) / 2);
  }

  /**
   * Returns whether to disconnect. That always happens after {@link Limits#fallbackDisconnect}. An
   * earlier disconnect requires that another member has responded. It then happens as soon as this
   * member answers a health check with {@code NOT_SERVING}. It also happens after {@link
   * Limits#disconnect}, except in the cases that the class comment lists under "When the disconnect
   * comes later".
   */
  private static boolean isUnresponsive(Assessment member, Probed probed) {
    boolean isLateAlone =
        probed.aloneFor() >= member.limits.disconnect() + probed.stalled() + probed.allowance()
            && !isLinkCongested(member);
    boolean isNotServing =
        member.life.healthReply() == HealthReply.NOT_SERVING
            && !member.connection.isL7LoadBalancer();
    return probed.waited() >= member.limits.fallbackDisconnect() + probed.allowance()
        || (probed.elsewhere().isComparable() && (isLateAlone || isNotServing));
  }

  /**
   * Returns whether the client's own overdue requests may be saturating the network, so that a full
   * queue delays or drops the probe. Large requests to the silent member itself are not counted,
   * because the probe already gets extra time for them.
   */
  private static boolean isLinkCongested(Assessment quiet) {
    long bytes =
        lateBytes(quiet, UploadLimits.MAX_SMALL_BYTES)
            + quiet.others.stream().mapToLong(other -> lateBytes(other, Long.MAX_VALUE)).sum();
    return bytes * UploadLimits.SLOWEST_TIME_PER_BYTE > UploadLimits.SATURATING_UPLOAD_TIME;
  }

  private static long lateBytes(Assessment member, long maxSize) {
    return member.connection.requests().stream()
        .filter(
            request ->
                member.connection.isReady()
                    && request.age() >= member.limits.lateUpload()
                    && request.bytes() <= maxSize)
        .mapToLong(WaitingRequest::bytes)
        .sum();
  }
}
