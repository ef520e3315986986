package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.Limits.ProbeLimits;
import dev.rondo.etcd.balancer.health.MemberHealth.Damage;
import dev.rondo.etcd.balancer.health.ReadPath;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.AlarmType;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tracks etcd's alarms, logs when an alarm is raised or cleared, and marks corrupt members so that
 * reads avoid them.
 *
 * <p>A corrupt member answers reads normally, so the client has to poll for alarms. It takes them
 * from the members' status responses, because etcd's dedicated request for the alarm list writes to
 * the Raft log.
 *
 * <p>Each member reports the alarms of the whole cluster, but the reports can differ:
 *
 * <ul>
 *   <li>A lagging member may not know of a new alarm yet. So an alarm counts as active while any
 *       connected member reports it.
 *   <li>A member without a leader may not know that an alarm has been cleared. So its report is
 *       ignored, unless no connected member has a leader.
 * </ul>
 *
 * <p>Runs in gRPC's synchronization context.
 */
public final class AlarmMonitor {
  private static final Logger log = ConnectionLog.get();

  /**
   * The order of preference for the member to poll: healthy voting members first, then the member
   * whose latest read was fastest, then the member whose last report is oldest.
   *
   * <p>The member with the fastest read probably has the least load. Polling a random member
   * instead would also add requests to members that are already busy. In a simulation of a
   * saturated cluster, such polls lengthened one member's queue until all clients avoided that
   * member as slow.
   */
  private static final Comparator<ConnectedMember> POLL_PREFERENCE =
      Comparator.comparing((ConnectedMember member) -> !member.monitored().isHealthyVoter())
          .thenComparingLong(AlarmMonitor::latestReadTime)
          .thenComparingLong(ConnectedMember::reportedAt);

  /** Sorts alarms, because etcd lists them in a different order each time. */
  private static final Comparator<AlarmMember> STABLE_ORDER =
      Comparator.comparing(AlarmMember::getAlarm).thenComparingLong(AlarmMember::getMemberID);

  /**
   * How rarely to poll a member that used to show its status, but now rejects status requests with
   * "permission denied". {@link #askOne} and {@link #askAll} skip such a member, because etcd logs
   * each request that it rejects. Instead, {@link #poll} asks the member once in this many polls,
   * to find out whether the permission has been granted again.
   */
  private static final int POLLS_PER_DENIED_REQUEST = 6;

  private final ContextTimers timers;
  private final KnownCluster cluster;
  private final Supplier<Stream<ConnectedMember>> members;
  private final Runnable onCorruptionChanged;
  private long polls;
  private @Nullable Timer nextPoll;
  private boolean isStopped;

  /**
   * Creates a monitor. Polling starts with the first call of {@link #update}.
   *
   * @param members returns the connected members
   * @param onCorruptionChanged runs when a member has been marked as corrupt, or the mark has been
   *     removed
   */
  public AlarmMonitor(
      ContextTimers timers,
      KnownCluster cluster,
      Supplier<Stream<ConnectedMember>> members,
      Runnable onCorruptionChanged) {
    this.timers = timers;
    this.cluster = cluster;
    this.members = members;
    this.onCorruptionChanged = onCorruptionChanged;
  }

  /**
   * Recomputes the cluster's alarms from the members' latest reports. Call this when a member has
   * connected or disconnected, or when its report has changed.
   */
  public void update() {
    if (isStopped) {
      return;
    }
    boolean anyHasLeader = members.get().anyMatch(ConnectedMember::hasLeader);
    List<List<AlarmMember>> reports =
        members
            .get()
            .filter(member -> member.hasLeader() || !anyHasLeader)
            .map(ConnectedMember::alarms)
            .flatMap(Optional::stream)
            .toList();
    if (!reports.isEmpty()) { // without any report, as in an outage, keep the known alarms
      setAlarms(reports.stream().flatMap(List::stream).distinct().sorted(STABLE_ORDER).toList());
    }
    forgetDisconnectedSuspects();
    members.get().forEach(this::markIfCorrupt);
    if (nextPoll == null) {
      pollLater();
    }
  }

  private void setAlarms(List<AlarmMember> now) {
    List<AlarmMember> before = cluster.alarms();
    cluster.setAlarms(now);
    List<AlarmMember> raised = now.stream().filter(alarm -> !before.contains(alarm)).toList();
    raised.forEach(AlarmMonitor::logRaised);
    before.stream().filter(alarm -> !now.contains(alarm)).forEach(AlarmMonitor::logDisarmed);
    if (!raised.isEmpty()) {
      askAll(); // so the alarm stays known if the member that reported it disconnects
    }
  }

  private void markIfCorrupt(ConnectedMember member) {
    long id = member.key().memberId();
    Damage damage = Damage.NONE;
    if (cluster.damage().isSuspect(id)) {
      damage = cluster.damage().hasAlarmFor(id) ? Damage.ALARM : Damage.DIVERGED;
    }
    if (member.connection().health().setDamage(damage)) {
      onCorruptionChanged.run();
    }
  }

  /**
   * Forgets that a member has diverged once the client has lost its connection to that member,
   * which may be getting repaired. Behind an L7 load balancer, any member counts as connected.
   */
  private void forgetDisconnectedSuspects() {
    cluster
        .damage()
        .forgetDiverged(
            id ->
                members
                    .get()
                    .map(ConnectedMember::key)
                    .noneMatch(key -> key.memberId() == id || key.memberId() == 0));
  }

  private void pollLater() {
    nextPoll = timers.schedule(this::poll, ProbeLimits.ALARM_INTERVAL);
  }

  /**
   * Runs one poll and schedules the next. While an alarm is active, a poll asks all members whose
   * status the client may read. Otherwise it asks one member, and only if the application has made
   * calls since the last report or no member has reported recently.
   *
   * <p>An idle client can skip polls because it reads no new data: its watches get no events, since
   * etcd rejects all writes during the alarm. Its caches learn of the alarm within about a minute.
   */
  private void poll() {
    pollLater();
    if (!cluster.alarms().isEmpty()) {
      askAll();
    } else if (wasUsedSinceLastReport() || members.get().noneMatch(this::hasRecentReport)) {
      askOne();
    }
    if (++polls % POLLS_PER_DENIED_REQUEST == 0) {
      members
          .get()
          .filter(ConnectedMember::hasLostStatusPermission)
          .forEach(member -> member.monitored().prober().leader());
    }
  }

  /**
   * Counts only the reports of healthy voting members with a leader, because other reports may be
   * outdated. If there is no such member, looks at the time since the previous poll.
   */
  private boolean wasUsedSinceLastReport() {
    long now = timers.scheduler().nanoTime();
    long age =
        members
            .get()
            .filter(member -> member.hasLeader() && member.monitored().isHealthyVoter())
            .mapToLong(member -> now - member.reportedAt())
            .min()
            .orElse(ProbeLimits.ALARM_INTERVAL);
    return members.get().anyMatch(member -> member.connection().wasUsedSince(now - age));
  }

  private boolean hasRecentReport(ConnectedMember member) {
    long age = timers.scheduler().nanoTime() - member.reportedAt();
    return age <= Limits.IDLE + ProbeLimits.ALARM_INTERVAL;
  }

  /**
   * Requests the status of one member. Skips members that do not show their status to the client's
   * etcd user, because etcd would log each rejected request.
   */
  private void askOne() {
    members
        .get()
        .filter(ConnectedMember::hasLeaderInfo)
        .min(POLL_PREFERENCE)
        .ifPresent(member -> member.monitored().prober().leader());
  }

  private static long latestReadTime(ConnectedMember member) {
    return Stream.of(ReadPath.values())
        .mapToLong(path -> member.connection().health().latency(path).latestReadTime())
        .min()
        .orElseThrow();
  }

  /**
   * Requests the status of all members that the client's etcd user may read it from. Authenticates
   * again if the token has expired, because an idle client would otherwise never learn that an
   * alarm has been cleared.
   */
  private void askAll() {
    members
        .get()
        .filter(ConnectedMember::isStatusReadable)
        .forEach(member -> member.monitored().prober().statusWithLogin());
  }

  private static void logRaised(AlarmMember alarm) {
    String advice;
    if (alarm.getAlarm() == AlarmType.NOSPACE) {
      advice =
          "The store is full, and etcd rejects writes that need space."
              + " Compact the history, defragment each member, and then disarm the alarm";
    } else {
      advice =
          "etcd rejects all writes, and reads fail unless an intact member or two members confirm"
              + " their data. Compare the members' hashes, replace the damaged member, and then"
              + " disarm the alarm";
    }
    log.warn("etcd has raised {}. {}", describe(alarm), advice);
  }

  private static void logDisarmed(AlarmMember alarm) {
    log.info("etcd no longer reports {}", describe(alarm));
  }

  private static String describe(AlarmMember alarm) {
    long id = alarm.getMemberID();
    return "the %s alarm for %s"
        .formatted(alarm.getAlarm(), id == 0 ? "the cluster" : "member " + MemberId.of(id));
  }

  /** Stops polling permanently. Called when the gRPC channel is closed. */
  public void stop() {
    isStopped = true;
    Timer.stop(nextPoll);
  }
}
