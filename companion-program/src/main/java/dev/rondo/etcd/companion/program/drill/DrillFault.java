package dev.rondo.etcd.companion.program.drill;

import dev.rondo.etcd.companion.CompanionMember;
import java.time.Duration;
import java.util.Locale;

/** The faults of a drill, in their default order. */
public enum DrillFault {
  FOLLOWER_KILLED,
  LEADER_KILLED,
  FOLLOWER_FROZEN,
  LEADER_FROZEN,
  FOLLOWER_ISOLATED,
  LEADER_ISOLATED,
  FOLLOWER_SLOW,
  ROLLING_RESTART;

  private static final Duration SLOWNESS = Duration.ofMillis(150);

  boolean hitsLeader() {
    return this == LEADER_KILLED || this == LEADER_FROZEN || this == LEADER_ISOLATED;
  }

  void begin(CompanionMember member) {
    switch (this) {
      case FOLLOWER_KILLED, LEADER_KILLED -> member.kill();
      case FOLLOWER_FROZEN, LEADER_FROZEN -> member.pause();
      case FOLLOWER_ISOLATED, LEADER_ISOLATED -> member.isolate();
      case FOLLOWER_SLOW -> member.slowDown(SLOWNESS);
      case ROLLING_RESTART -> member.stop();
    }
  }

  void end(CompanionMember member) {
    switch (this) {
      case FOLLOWER_KILLED, LEADER_KILLED, ROLLING_RESTART -> member.restart();
      case FOLLOWER_FROZEN, LEADER_FROZEN -> member.resume();
      case FOLLOWER_ISOLATED, LEADER_ISOLATED, FOLLOWER_SLOW -> member.heal();
    }
  }

  /** Returns the name in flags and reports, such as {@code leader-killed}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
