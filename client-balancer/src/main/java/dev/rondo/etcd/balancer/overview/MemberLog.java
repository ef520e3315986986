package dev.rondo.etcd.balancer.overview;

import dev.rondo.etcd.balancer.endpoint.KnownMember;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.limits.Budget;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs when one member becomes unsound, and when it is back. If that keeps happening, the lines
 * become rare, and count the faults between them. A verdict that stays is always logged.
 */
final class MemberLog {
  private static final Logger log = ConnectionLog.get();

  /** Five lines may follow each other, and then one in five minutes. */
  private static final Budget.Terms LINES = new Budget.Terms(5, Duration.ofMinutes(5).toNanos());

  /** A slow member is no emergency, and may only be far away. */
  private static final Budget.Terms SLOW_LINES =
      new Budget.Terms(2, Duration.ofMinutes(30).toNanos());

  /** The samples of 30 s. The verdicts that a member has while it restarts are shorter. */
  private static final int STAYS = 10 * LastingVerdict.SAMPLES;

  /** What the other members can do. */
  enum Others {
    SOME_SOUND,
    NONE_SOUND,
    /** No endpoint is connected, or none was a moment ago. That has lines of its own. */
    OUTAGE
  }

  private final LastingVerdict verdict;
  private final Scheduler scheduler;
  private final Budget lines;
  private final Budget slowLines;
  private @Nullable MemberSample loggedFault; // null unless the latest line was about a fault
  private long loggedAt;
  private boolean isSlowLogged;
  private boolean isFaultCounted;
  private int unloggedFaults;

  MemberLog(LastingVerdict verdict, Scheduler scheduler) {
    this.verdict = verdict;
    this.scheduler = scheduler;
    this.lines = new Budget(LINES, scheduler::nanoTime);
    this.slowLines = new Budget(SLOW_LINES, scheduler::nanoTime);
  }

  /** Logs the line that is due after a sample. Returns whether one may become due by waiting. */
  boolean update(Others others) {
    MemberSample now = verdict.lasting();
    isFaultCounted &= verdict.isFaulty();
    if (verdict.isFaulty() == verdict.latest().isSound()) {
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
    boolean isOutdated = loggedFault == null ? verdict.isFaulty() : !now.hasCauseOf(loggedFault);
    if ((isNews && lines.trySpend()) || (isOutdated && verdict.hasLasted(STAYS))) {
      logVerdict(now, others);
    }
    return isNews || isOutdated || (now.isSound() && updateSlow(now));
  }

  private void logVerdict(MemberSample now, Others others) {
    boolean isSummary = unloggedFaults > (now.isSound() ? 0 : 1);
    String summary =
        isSummary
            ? ". Faults since it was last logged %d s ago: %d"
                .formatted(scheduler.since(loggedAt).toSeconds(), unloggedFaults)
            : "";
    if (!now.isSound()) {
      log.warn(
          "{} is {}: {}. {}{}",
          who(now),
          now.verdict(),
          now.member().reason().replaceFirst("\\.$", ""),
          action(now, others),
          summary);
    } else if (isSummary) {
      log.warn("{} is back{}", who(now), summary);
    } else {
      log.info("{} is back", who(now));
    }
    loggedFault = now.isSound() ? null : now;
    loggedAt = scheduler.nanoTime();
    unloggedFaults = 0;
  }

  private boolean updateSlow(MemberSample now) {
    boolean isSlow = now.verdict() == MemberVerdict.SLOW;
    if (isSlow != isSlowLogged && verdict.hasLasted(STAYS) && slowLines.trySpend()) {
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

  /** Handles a member that has left the overview. */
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
        others == Others.SOME_SOUND
            ? "Calls go to other members"
            : "No other member is healthy, so calls may time out";
    return sample.verdict() == MemberVerdict.NOT_CONNECTED
        ? calls + ", and the client keeps trying to connect"
        : calls;
  }
}
