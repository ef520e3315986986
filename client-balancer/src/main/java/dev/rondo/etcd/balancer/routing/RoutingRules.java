package dev.rondo.etcd.balancer.routing;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import java.util.Collection;

/**
 * Says what each verdict means for attempts: where they may start, and whether they have to leave.
 * It has no clock and no state.
 */
public final class RoutingRules {
  /**
   * What waits at a member. The more a move costs, or the less it helps, the more proof it needs.
   */
  public enum Traffic {
    /** A call that may be retried, and that its member may answer although it is behind. */
    CALL,
    /** A linearizable read, which waits for its member to catch up, or any very late call. */
    STUCK_CALL,
    /** Watches, or renewals at a member that does not lead. */
    STREAM
  }

  private RoutingRules() {}

  /** Returns whether attempts may start at a member. If none allows that, they wait. */
  public static boolean mayStart(MemberVerdict verdict) {
    return verdict != MemberVerdict.SILENT && verdict != MemberVerdict.NOT_CONNECTED;
  }

  /** Returns whether attempts prefer a member to those for which this is false. */
  public static boolean isSound(MemberVerdict verdict) {
    return verdict == MemberVerdict.HEALTHY || verdict == MemberVerdict.SLOW;
  }

  /** Returns whether writes wait for another leader. Each would wait for 7 s at this one. */
  static boolean holdsWritesBack(MemberVerdict ofLeader) {
    return ofLeader == MemberVerdict.NO_QUORUM || ofLeader == MemberVerdict.ISOLATED;
  }

  /**
   * Returns whether the verdict rests on a comparison that another member has won, or on a {@code
   * CORRUPT} alarm.
   */
  public static boolean isOvertaken(MemberVerdict verdict) {
    return switch (verdict) {
      case BEHIND, ISOLATED, SILENT -> true;
      case HEALTHY, SLOW, DEFRAGMENTING, STALE, NO_QUORUM, NOT_CONNECTED -> false;
    };
  }

  /**
   * Returns whether an attempt has to leave its member.
   *
   * @param elsewhere the verdicts about the members that would get it instead
   */
  public static boolean mustLeave(
      Traffic traffic, MemberVerdict here, Collection<MemberVerdict> elsewhere) {
    if (here == MemberVerdict.SILENT && traffic != Traffic.STREAM) {
      return elsewhere.stream().anyMatch(RoutingRules::mayStart);
    }
    return traffic != Traffic.CALL
        && isOvertaken(here)
        && elsewhere.stream().anyMatch(RoutingRules::isSound);
  }
}
