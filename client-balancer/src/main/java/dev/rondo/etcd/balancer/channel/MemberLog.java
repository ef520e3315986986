package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.endpoint.KnownMember;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.Budget;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs when one member becomes unhealthy, and when it recovers. If the member keeps failing and
 * recovering, the lines are rate-limited, and each line reports the number of faults since the
 * previous one. A verdict that persists for {@link #PERSISTENT_SAMPLES} is logged regardless of the
 * rate limit.
 */
final class MemberLog {
  private static final Logger log = ConnectionLog.get();

  /** Limits the lines about faults and recoveries: a burst of five, then one every five minutes. */
  private static final Budget.Terms LINES = new Budget.Terms(5, Duration.ofMinutes(5).toNanos());

  /**
   * Limits the lines about slowness. The limit is stricter, because a slow member is not an
   * emergency and may just be far away.
   */
  private static final Budget.Terms SLOW_LINES =
      new Budget.Terms(2, Duration.ofMinutes(30).toNanos());

  /**
   * The number of samples after which a verdict counts as persistent. The verdicts that a member
   * goes through during a restart are shorter.
   */
  private static final int PERSISTENT_SAMPLES = 10 * DebouncedVerdict.SAMPLES;

  /** The state of the other members. */
  enum Others {
    SOME_HEALTHY,
    NONE_HEALTHY,
    /**
     * No endpoint is connected, or none was connected a moment ago. An outage is logged separately.
     */
    OUTAGE
  }

  private final DebouncedVerdict verdict;
  private final Scheduler scheduler;
  private final Budget lines;
  private final Budget slowLines;
  private @Nullable MemberSample loggedFault; // null unless the last line reported a fault
  private long loggedAt;
  private boolean isSlowLogged;
  private boolean isFaultCounted;
  private int unloggedFaults;

  MemberLog(DebouncedVerdict verdict, Scheduler scheduler) {
    this.verdict = verdict;
    this.scheduler = scheduler;
    this.lines = new Budget(LINES, scheduler::nanoTime);
    this.slowLines = new Budget(SLOW_LINES, scheduler::nanoTime);
  }

  /**
   * Logs a line if one is due after the latest sample. Returns whether sampling must continue,
   * because a line may become due without any further change.
   */
  boolean update(Others others) {
    MemberSample now = verdict.lasting();
    isFaultCounted &= verdict.isFaulty();
    if (verdict.isFaulty() == verdict.latest().isHealthy()) {
      return true; // the verdict is about to change
    }
    if (others == Others.OUTAGE && verdict.isFaulty() && !now.failsHandshake()) {
      return false;
    }
    if (verdict.isFaulty() && !isFaultCounted) {
      isFaultCounted = true;
      unloggedFaults++;
    }
    boolean isNews = unloggedFaults > 0 || verdict.isFaulty() != (loggedFault != null);
    boolean isOutdated =
        loggedFault == null ? verdict.isFaulty() : !now.hasSameCauseAs(loggedFault);
    if ((isNews && lines.trySpend()) || (isOutdated && verdict.hasLasted(PERSISTENT_SAMPLES))) {
      logVerdict(now, others);
    }
    return isNews || isOutdated || (now.isHealthy() && updateSlow(now));
  }

  private void logVerdict(MemberSample now, Others others) {
    boolean isSummary = unloggedFaults > (now.isHealthy() ? 0 : 1);
    String summary =
        isSummary
            ? ". Faults since it was last logged %d s ago: %d"
                .formatted(scheduler.since(loggedAt).toSeconds(), unloggedFaults)
            : "";
    if (!now.isHealthy()) {
      log.warn(
          "{} is {}: {}. {}{}",
          who(now),
          now.verdict(),
          now.member().reason().replaceFirst("\\.$", ""),
          action(now, others),
          summary);
    } else if (isSummary) {
      log.warn(
          "{} is back{}", who(now), summary + ". Look for restarts, packet loss or a slow disk");
    } else {
      log.info("{} is back", who(now));
    }
    loggedFault = now.isHealthy() ? null : now;
    loggedAt = scheduler.nanoTime();
    unloggedFaults = 0;
  }

  private boolean updateSlow(MemberSample now) {
    boolean isSlow = now.verdict() == MemberVerdict.SLOW;
    if (isSlow != isSlowLogged && verdict.hasLasted(PERSISTENT_SAMPLES) && slowLines.trySpend()) {
      isSlowLogged = isSlow;
      if (isSlow) {
        log.info("{} is SLOW: {}. Reads prefer other members", who(now), now.member().reason());
      } else {
        log.info("{} is no longer slow", who(now));
      }
    }
    return isSlow != isSlowLogged;
  }

  boolean hasOpenWarning() {
    return loggedFault != null;
  }

  /**
   * Called when the member is no longer tracked. Logs that fact if the last line reported a fault.
   */
  void removed() {
    if (loggedFault != null) {
      log.info(
          "{} is no longer monitored: it was removed, or the endpoints lead to other members",
          who(loggedFault));
    }
  }

  private static String who(MemberSample sample) {
    KnownMember member = sample.member();
    return (sample.id() == 0 ? "the member" : "member " + member.label())
        + " at "
        + member.address();
  }

  private static String action(MemberSample sample, Others others) {
    String calls =
        others == Others.SOME_HEALTHY
            ? "Calls go to other members"
            : "No other member is healthy, so calls may time out";
    return calls
        + switch (sample.verdict()) {
          case NOT_CONNECTED ->
              ", and the client keeps trying to connect. Check the member and the network path"
                  + " to it";
          case SILENT -> ". Check the member and the network path to it";
          case NO_QUORUM, ISOLATED -> ". Check this member's disk and peer connections";
          case STALE -> ". Check this client's network and the load on etcd";
          default -> ""; // for BEHIND and CORRUPT, the reason or another warning has the advice
        };
  }
}
