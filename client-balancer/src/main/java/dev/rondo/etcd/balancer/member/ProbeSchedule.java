package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.Limits.LeaderLimits;
import dev.rondo.etcd.balancer.health.Limits.ProbeLimits;
import dev.rondo.etcd.balancer.health.ReadPath;
import dev.rondo.etcd.balancer.health.WantedAction;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when each member gets a probe. Each concern states how old its evidence may be, and the
 * schedule sends the probes that are due. It then sleeps until the next probe is due, or until an
 * event changes what is needed. Evidence counts whoever asked for it: for example, a watch
 * heartbeat also keeps its connection warm, and any status response also reports the alarms.
 *
 * <p>{@link #judged} sends the probes for a suspected fault, and {@link #update} sends all others.
 * Both run in gRPC's synchronization context.
 */
public final class ProbeSchedule {
  /** The time until a probe that is not planned at all. */
  public static final long NEVER = Long.MAX_VALUE;

  /** A reason to probe a member from time to time. */
  enum Concern {
    HEARTBEAT,
    WARM_CONNECTION,
    PROMOTION,
    LEADER,
    LOST_LEADER,
    ALARMS,
    PERMISSION
  }

  private final ContextTimers timers;
  private final long keepWarm;
  private final long heartbeat;
  private final Supplier<Stream<ConnectedMember>> connected;
  private final HealthMonitor monitor;
  private final LeaderMonitor leaders;
  private final KnownCluster cluster;
  private final LongUnaryOperator memberList;
  private final HeartbeatSlots slots;
  private final double jitter;
  private long now; // when the current update began
  private long sleep; // the time from then until the next probe is due
  private long alarmsPolledAt;
  private @Nullable Timer timer;
  private long timerAt;
  private boolean isStopped;

  /**
   * Creates a schedule that does nothing before the first {@link #update}.
   *
   * @param keepWarm how old a member's status may be if nothing else needs it
   * @param connected returns the members that accept calls
   * @param memberList requests the member list if the client needs one that is younger than the
   *     given age, and returns the time until the next request
   */
  public ProbeSchedule(
      ContextTimers timers,
      Duration keepWarm,
      Supplier<Stream<ConnectedMember>> connected,
      HealthMonitor monitor,
      LeaderMonitor leaders,
      KnownCluster cluster,
      LongUnaryOperator memberList) {
    this.timers = timers;
    this.keepWarm = keepWarm.toNanos();
    this.connected = connected;
    this.monitor = monitor;
    this.leaders = leaders;
    this.cluster = cluster;
    this.memberList = memberList;
    this.heartbeat = monitor.settings().heartbeat().toNanos();
    this.slots = new HeartbeatSlots(timers.scheduler(), heartbeat);
    this.jitter = timers.scheduler().random().nextDouble();
    this.alarmsPolledAt = timers.scheduler().nanoTime();
  }

  /** Sends the probes that the judge has requested at this tick, because a response is overdue. */
  public void judged() {
    update(); // first, because a heartbeat also serves as a quorum probe
    for (ConnectedMember member : monitor.members()) {
      if (member.health().wants(WantedAction.PROBE_STATUS)) {
        member.prober().status();
      }
      if (member.health().wants(WantedAction.CHECK_HEALTH)) {
        member.prober().healthCheck();
      }
      if (member.health().wants(WantedAction.PROBE_QUORUM)) {
        member.quorum().probe();
      }
      checkToken(member);
    }
  }

  /** Sends the periodic probes that are due, and sets the timer for the next one. */
  public void update() {
    if (isStopped) {
      return;
    }
    now = timers.scheduler().nanoTime();
    sleep = NEVER;
    List<ConnectedMember> members = connected.get().toList();
    monitor.members().forEach(this::sendHeartbeat); // stranded watches outlast the disconnect
    for (ConnectedMember member : members) {
      keepWarm(member);
      detectPromotion(member);
      findLeader(member);
    }
    pollAlarms(members);
    sleepAtMost(monitor.latency().compareIfDue());
    sleepAtMost(memberList.applyAsLong(Limits.IDLE));
    setTimer();
  }

  /** Keeps a timer that is already right, because a busy client updates at every tick. */
  private void setTimer() {
    if (timer == null || sleep == NEVER || now + sleep != timerAt) {
      Timer.stop(timer);
      timer = null; // in case the heap is too full for a new timer
      timerAt = now + sleep;
      if (sleep != NEVER) {
        timer = timers.schedule(this::wakeUp, timerAt - timers.scheduler().nanoTime());
      }
    }
  }

  private void wakeUp() {
    timer = null;
    update();
  }

  /**
   * An overdue request may hang because of its token. The check costs several requests, so it is
   * left out during the short times in which an election or a wave of logins explains the delay.
   */
  private void checkToken(ConnectedMember member) {
    Token suspected = member.connection().takeSuspectedToken();
    boolean isExplained = leaders.mayBeElecting() || member.health().mayBeHashing();
    if (suspected != null && member.canConfirm() && !isExplained) {
      member.tokenCheck().start(suspected);
    }
  }

  /**
   * The member that serves the watches has to show that it is up to date, once per heartbeat
   * interval. A linearizable read or a write at that member shows it too. On old etcd versions, the
   * member that renews the leases also gets heartbeats.
   */
  private void sendHeartbeat(ConnectedMember member) {
    OptionalLong neededAt = member.health().heartbeatAt();
    if (neededAt.isPresent()
        && isDue(slots.align(neededAt.getAsLong(), member.askedAt().get(Concern.HEARTBEAT)), 0)) {
      member.askedAt().put(Concern.HEARTBEAT, now);
      slots.heartbeatSent();
      member.quorum().heartbeat();
    }
  }

  /**
   * Each member is asked for its status, unless it gets watch heartbeats. This keeps NATs and
   * firewalls from dropping the connection, and detects a dropped connection before a call uses it.
   * Calls do not postpone this probe, because the member that is polled for alarms may be lagging.
   */
  private void keepWarm(ConnectedMember member) {
    EndpointConnection connection = member.connection();
    boolean getsHeartbeats = connection.hasWatches() && heartbeat < keepWarm;
    if (!getsHeartbeats && isDue(member, Concern.WARM_CONNECTION, member.reportedAt(), keepWarm)) {
      if (!connection.has(attempt -> attempt.kind() != CallAttempt.Kind.STREAM)) {
        member.health().liveness().expectProbeResponse(); // a call in flight has its own check
      }
      member.prober().status();
    }
  }

  /** A learner may have become a voting member. */
  private void detectPromotion(ConnectedMember member) {
    long askedAt = member.prober().statusRequestedAt();
    if (!member.isVoter()
        && isDue(member, Concern.PROMOTION, askedAt, ProbeLimits.LEARNER_INTERVAL)) {
      member.prober().status();
    }
  }

  /**
   * While the leader is unknown or writes wait for it, each member is asked who the leader is. Only
   * a client whose calls need the leader asks at the short interval, because all clients lose the
   * leader at the same moment.
   */
  private void findLeader(ConnectedMember member) {
    LeaderTracker tracker = leaders.tracker();
    OptionalLong heldSince = leaders.writesHeldSince();
    if ((heldSince.isEmpty() && !tracker.isUnknown()) || !isDue(now, leaders.untilElection())) {
      return;
    }
    boolean isUrgent = heldSince.isPresent() && leaders.isLeaderNeeded();
    long interval =
        isUrgent
            ? LeaderLimits.urgentInterval(now - heldSince.getAsLong(), jitter)
            : LeaderLimits.RELAXED_INTERVAL;
    long askedAt = member.prober().statusRequestedAt();
    if (!isUrgent && heldSince.isPresent()) {
      askedAt = later(askedAt, heldSince.getAsLong());
    }
    if (isDue(member, Concern.LEADER, askedAt, interval)) {
      MemberReport report = member.report();
      if (heldSince.isPresent() && report != null && tracker.isLeader(report)) {
        // While writes are held, no call would reveal that the leader has fallen silent.
        member.sender().expectResponse();
      }
      member.prober().leader();
    }
    // If another member confirms a quorum, the leader is alive, and writes can go through that
    // member.
    if (heldSince.isPresent()
        && tracker.isMissing()
        && isDue(
            member,
            Concern.LOST_LEADER,
            isUrgent ? now - interval : heldSince.getAsLong(),
            interval)) {
      member.quorum().probe();
    }
  }

  /**
   * A corrupt member answers reads normally, so only the alarms in a status response reveal it. One
   * healthy member's status is enough, and a client that makes no calls needs it less often. While
   * an alarm is active, all members are asked, if necessary with a new token.
   */
  private void pollAlarms(List<ConnectedMember> members) {
    boolean isAlarmActive = !cluster.alarms().isEmpty();
    long knownAt = alarmsPolledAt;
    for (ConnectedMember member : members) {
      long reportedAt = member.reportedAt();
      if (member.hasLeader() && member.isHealthyVoter()) {
        knownAt = later(knownAt, reportedAt);
      }
      if (member.hasLostStatusPermission()) {
        if (isDue(
            member,
            Concern.PERMISSION,
            member.prober().statusRequestedAt(),
            ProbeLimits.DENIED_STATUS_INTERVAL)) {
          member.prober().leader();
        }
      } else if (isAlarmActive
          && member.isStatusReadable()
          && isDue(member, Concern.ALARMS, reportedAt, ProbeLimits.ALARM_INTERVAL)) {
        member.prober().statusWithLogin();
      }
    }
    boolean isInUse = false;
    boolean canPoll = false;
    for (ConnectedMember member : members) {
      isInUse |= member.connection().wasUsedSince(knownAt);
      canPoll |= member.mayShowStatus();
    }
    long maxAge = isInUse ? ProbeLimits.ALARM_INTERVAL : ProbeLimits.IDLE_ALARM_INTERVAL;
    if (!isAlarmActive && canPoll && isDue(knownAt, maxAge)) {
      alarmsPolledAt = now;
      sleepAtMost(ProbeLimits.IDLE_ALARM_INTERVAL);
      memberToPoll(members).ifPresent(member -> member.prober().leader());
    }
  }

  /**
   * Chooses the member to poll for alarms. The member with the fastest read probably has the least
   * load. Polling a random member would lengthen the queue of a busy member, until all clients
   * avoided that member as slow.
   */
  private Optional<ConnectedMember> memberToPoll(List<ConnectedMember> members) {
    return members.stream()
        .filter(ConnectedMember::mayShowStatus)
        .min(
            Comparator.comparing((ConnectedMember member) -> !member.isHealthyVoter())
                .thenComparing(member -> !member.hasLeaderInfo())
                .thenComparingLong(ProbeSchedule::latestReadTime)
                .thenComparingLong(member -> member.reportedAt() - now));
  }

  private static long latestReadTime(ConnectedMember member) {
    return Math.min(
        member.health().latency(ReadPath.LOCAL).latestReadTime(),
        member.health().latency(ReadPath.QUORUM).latestReadTime());
  }

  /**
   * Returns whether the caller has to probe the member now. A probe that stays unanswered is
   * repeated only after another {@code maxAge}.
   */
  private boolean isDue(ConnectedMember member, Concern concern, long evidenceAt, long maxAge) {
    long askedAt = member.askedAt().getOrDefault(concern, evidenceAt);
    boolean isDue = isDue(later(evidenceAt, askedAt), maxAge);
    if (isDue) {
      member.askedAt().put(concern, now);
      sleepAtMost(maxAge);
    }
    return isDue;
  }

  /** Returns whether the evidence is too old. If it is not, sets the timer for when it will be. */
  private boolean isDue(long evidenceAt, long maxAge) {
    long left = evidenceAt + maxAge - now;
    if (left > 0) {
      sleepAtMost(left);
    }
    return left <= 0;
  }

  private void sleepAtMost(long time) {
    sleep = Math.min(sleep, time);
  }

  private static long later(long one, long other) {
    return one - other > 0 ? one : other;
  }

  /** Stops permanently, because the channel is closed. */
  public void stop() {
    isStopped = true;
    Timer.stop(timer);
  }
}
