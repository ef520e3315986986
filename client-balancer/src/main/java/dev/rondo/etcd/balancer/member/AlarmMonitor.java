package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.health.MemberHealth.Damage;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.AlarmType;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Tracks etcd's alarms, logs when an alarm is raised or cleared, and marks corrupt members so that
 * reads avoid them.
 *
 * <p>A corrupt member answers reads normally, so {@link ProbeSchedule} polls for alarms. The client
 * takes them from the members' status responses, because etcd's dedicated request for the alarm
 * list writes to the Raft log.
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

  /** Sorts alarms, because etcd lists them in a different order each time. */
  private static final Comparator<AlarmMember> STABLE_ORDER =
      Comparator.comparing(AlarmMember::getAlarm).thenComparingLong(AlarmMember::getMemberID);

  private final KnownCluster cluster;
  private final Supplier<Stream<ConnectedMember>> members;
  private final Runnable onCorruptionChanged;

  /**
   * Creates a monitor.
   *
   * @param members returns the connected members
   * @param onCorruptionChanged runs when a member has been marked as corrupt, or the mark has been
   *     removed
   */
  public AlarmMonitor(
      KnownCluster cluster,
      Supplier<Stream<ConnectedMember>> members,
      Runnable onCorruptionChanged) {
    this.cluster = cluster;
    this.members = members;
    this.onCorruptionChanged = onCorruptionChanged;
  }

  /**
   * Recomputes the cluster's alarms from the members' latest reports. Call this when a member has
   * connected or disconnected, or when its report has changed.
   */
  public void update() {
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

  /**
   * Requests the status of all members that the client's etcd user may read it from. Authenticates
   * again if the token has expired, because an idle client would otherwise never learn that an
   * alarm has been cleared.
   */
  private void askAll() {
    members
        .get()
        .filter(ConnectedMember::isStatusReadable)
        .forEach(member -> member.prober().statusWithLogin());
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
}
