package dev.rondo.etcd.companion.console;

import java.util.Locale;
import java.util.Optional;

/** What the console can do to a member. */
public enum MemberAction {
  KILL,
  RESTART,
  PAUSE,
  RESUME,
  ISOLATE,
  DELAY,
  SLOW,
  HEAL,
  LEAD;

  /** Returns the last segment of the action's path. */
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the state of the member that rules this action out, such as "is down". */
  Optional<String> obstacle(MemberSnapshot member) {
    if (!member.isRunning() && this != RESTART && this != HEAL) {
      return Optional.of("is down; restart it first");
    }
    boolean isDelayed = !member.delay().isZero();
    boolean isSlow = !member.slowness().isZero();
    return switch (this) {
      case KILL, RESTART -> Optional.empty();
      case PAUSE -> when(member.isPaused(), "is already paused");
      case RESUME -> when(!member.isPaused(), "is not paused");
      case ISOLATE -> when(member.isIsolated(), "is already isolated");
      case DELAY -> when(isDelayed, "is already delayed; heal it first");
      case SLOW -> when(isSlow, "is already slow; heal it first");
      case HEAL ->
          when(
              !member.isIsolated() && !isDelayed && !isSlow,
              "is neither isolated nor delayed nor slow");
      case LEAD ->
          when(
              !member.isFollower(),
              member.isLeader()
                  ? "is already the leader"
                  : "is paused or isolated; resume or heal it first");
    };
  }

  private static Optional<String> when(boolean condition, String obstacle) {
    return condition ? Optional.of(obstacle) : Optional.empty();
  }
}
