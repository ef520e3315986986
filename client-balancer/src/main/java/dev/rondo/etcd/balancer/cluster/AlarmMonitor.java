package dev.rondo.etcd.balancer.cluster;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.Limits.ProbeLimits;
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
 * Tracks etcd's alarms, logs their changes, and marks corrupt members so that reads avoid them.
 *
 * <p>A corrupt member answers reads normally, so the client has to poll. It reads the alarms from
 * the member status, because etcd's own request for the alarm list writes to the Raft log. Each
 * member reports the alarms of the whole cluster. A lagging member may not know of a new alarm yet,
 * so an alarm counts while any connected member reports it. But a member without a leader may have
 * missed the end of an alarm, so its report counts only if no member has a leader.
 *
 * <p>Runs in gRPC's synchronization context.
 */
public final class AlarmMonitor {
  private static final Logger log = ConnectionLog.get();

  /**
   * Prefers a healthy member, and among those the least loaded one. On a saturated cluster, extra
   * requests to a random member would lengthen its queue until all clients avoid it as slow.
   */
  private static final Comparator<ConnectedMember> BEST_TO_ASK =
      Comparator.comparing((ConnectedMember member) -> !member.monitored().isSoundVoter())
          .thenComparingLong(AlarmMonitor::latestReadTime)
          .thenComparingLong(ConnectedMember::reportedAt);

  /** etcd lists its alarms in a different order each time. */
  private static final Comparator<AlarmMember> STABLE_ORDER =
      Comparator.comparing(AlarmMember::getAlarm).thenComparingLong(AlarmMember::getMemberID);

  /**
   * After a user has lost the permission to read the status, the client asks only at every sixth
   * poll, because etcd logs each rejection.
   */
  private static final int POLLS_PER_DENIED_REQUEST = 6;

  private final ContextTimers timers;
  private final KnownCluster cluster;
  private final Supplier<Stream<ConnectedMember>> members;
  private final Runnable onCorruptionChanged;
  private long polls;
  private long attemptsAtLastPoll;
  private @Nullable Timer nextPoll;
  private boolean isStopped;

  /**
   * Creates a monitor that starts to poll at the first {@link #update}.
   *
   * @param members returns the connected members
   * @param onCorruptionChanged runs when a member has been marked as corrupt, or no longer is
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

  /** Handles a change of the connected members, or of what they report. */
  public void update() {
    if (isStopped) {
      return;
    }
    boolean isAnyLed = members.get().anyMatch(ConnectedMember::hasLeader);
    List<List<AlarmMember>> reports =
        members
            .get()
            .filter(member -> member.hasLeader() || !isAnyLed)
            .map(ConnectedMember::alarms)
            .flatMap(Optional::stream)
            .toList();
    if (!reports.isEmpty()) { // an outage does not end an alarm
      setAlarms(reports.stream().flatMap(List::stream).distinct().sorted(STABLE_ORDER).toList());
    }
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
      askAll(); // so that the alarm is not forgotten if the member that reported it disconnects
    }
  }

  private void markIfCorrupt(ConnectedMember member) {
    long id = member.key().memberId();
    boolean isCorrupt =
        id != 0
            && cluster.alarms().stream()
                .anyMatch(
                    alarm -> alarm.getAlarm() == AlarmType.CORRUPT && alarm.getMemberID() == id);
    if (isCorrupt != member.connection().health().isCorrupt()) {
      member.connection().health().setCorrupt(isCorrupt);
      onCorruptionChanged.run();
    }
  }

  private void pollLater() {
    nextPoll = timers.schedule(this::poll, ProbeLimits.ALARM_INTERVAL);
  }

  /**
   * A client that makes no calls cannot read damaged data, and its watches get no events because
   * etcd rejects all writes. The rare probes of its idle connections usually keep it informed.
   */
  private void poll() {
    pollLater();
    long attempts = members.get().mapToLong(member -> member.connection().startedAttempts()).sum();
    boolean wasUsed = attempts != attemptsAtLastPoll;
    attemptsAtLastPoll = attempts;
    if (!cluster.alarms().isEmpty()) {
      askAll();
    } else if (wasUsed || members.get().noneMatch(this::hasRecentReport)) {
      askOne();
    }
    if (++polls % POLLS_PER_DENIED_REQUEST == 0) {
      members
          .get()
          .filter(ConnectedMember::hasWithdrawnStatus)
          .forEach(member -> member.monitored().prober().leader());
    }
  }

  private boolean hasRecentReport(ConnectedMember member) {
    long age = timers.scheduler().nanoTime() - member.reportedAt();
    return age <= Limits.IDLE + ProbeLimits.ALARM_INTERVAL;
  }

  /** Skips members that hide their status from this user, so that etcd logs no rejections. */
  private void askOne() {
    members
        .get()
        .filter(ConnectedMember::hasLeaderInfo)
        .min(BEST_TO_ASK)
        .ifPresent(member -> member.monitored().prober().leader());
  }

  private static long latestReadTime(ConnectedMember member) {
    return Stream.of(ReadPath.values())
        .mapToLong(path -> member.connection().health().latency(path).latestReadTime())
        .min()
        .orElseThrow();
  }

  /** Logs in if the token has expired, or an idle client would never see the alarm end. */
  private void askAll() {
    members
        .get()
        .filter(ConnectedMember::showsStatus)
        .forEach(member -> member.monitored().prober().statusWithLogin());
  }

  private static void logRaised(AlarmMember alarm) {
    String advice;
    if (alarm.getAlarm() == AlarmType.NOSPACE) {
      advice =
          "The store is full, and etcd rejects writes that need space."
              + " Compact the history, defragment each member, and then disarm the alarm";
    } else if (alarm.getMemberID() == 0) {
      advice =
          "The members have different data, so reads may return damaged values, and etcd rejects"
              + " all writes. Compare the members' hashes, replace the damaged members, and then"
              + " disarm the alarm";
    } else {
      advice =
          "etcd rejects all writes. Reads and watches avoid that member if the client has its own"
              + " connection to another one; otherwise they may return damaged values."
              + " Compare the members' hashes, replace the damaged one, and then disarm the alarm";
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

  /** Stops permanently, because the channel is closed. */
  public void stop() {
    isStopped = true;
    Timer.stop(nextPoll);
  }
}
