package dev.rondo.etcd.balancer.routing;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import java.util.Collection;

/**
 * Defines what each verdict means for traffic: whether new attempts may start at a member, and
 * whether attempts that are waiting there must fail over. The rules are pure functions, with no
 * clock and no state. {@code ARCHITECTURE.md} shows them as a table.
 */
public final class RoutingRules {
  /**
   * The kinds of traffic that can be waiting at a member. The more a failover costs, or the less it
   * helps, the more evidence it needs.
   */
  public enum Traffic {
    /**
     * A retryable call that even a lagging member may still answer, such as a serializable read. It
     * fails over only from a {@code SILENT} member.
     */
    CALL,
    /**
     * A linearizable read, which cannot complete until its member has caught up, or any call that
     * has waited far longer than usual.
     */
    STUCK_CALL,
    /** A watch stream, or a lease renewal stream at a member other than the leader. */
    STREAM
  }

  private RoutingRules() {}

  /**
   * Returns whether new attempts may start at a member with this verdict. If no member qualifies,
   * attempts wait.
   */
  static boolean mayStart(MemberVerdict verdict) {
    return verdict != MemberVerdict.SILENT && verdict != MemberVerdict.NOT_CONNECTED;
  }

  /**
   * Returns whether a member with this verdict counts as healthy, which includes {@code SLOW}. New
   * attempts prefer healthy members to all others.
   */
  public static boolean isHealthy(MemberVerdict verdict) {
    return verdict == MemberVerdict.HEALTHY || verdict == MemberVerdict.SLOW;
  }

  /**
   * Returns whether new writes must wait in the client while the leader has this verdict. Such a
   * leader may be unable to commit, so each write would hang there until etcd's timeout of 7 s.
   */
  static boolean holdsWritesBack(MemberVerdict ofLeader) {
    return ofLeader == MemberVerdict.NO_QUORUM || ofLeader == MemberVerdict.ISOLATED;
  }

  /**
   * Returns whether a member with this verdict is <em>overtaken</em>, which means that other
   * members have been shown to do better, so that a failover would help.
   */
  public static boolean isOvertaken(MemberVerdict verdict) {
    return switch (verdict) {
      case BEHIND, ISOLATED, CORRUPT, SILENT -> true;
      case HEALTHY, SLOW, DEFRAGMENTING, STALE, NO_QUORUM, NOT_CONNECTED -> false;
    };
  }

  /**
   * Returns whether an attempt that is waiting at a member must fail over. A call at a {@code
   * SILENT} member fails over if any other member accepts attempts. Apart from that, only streams
   * and stuck calls fail over, and only from an {@linkplain #isOvertaken overtaken} member to a
   * healthy one.
   *
   * @param here the verdict of the attempt's current member
   * @param elsewhere the verdicts of the members that could serve the attempt instead
   */
  public static boolean mustFailOver(
      Traffic traffic, MemberVerdict here, Collection<MemberVerdict> elsewhere) {
    if (here == MemberVerdict.SILENT && traffic != Traffic.STREAM) {
      return elsewhere.stream().anyMatch(RoutingRules::mayStart);
    }
    return traffic != Traffic.CALL
        && isOvertaken(here)
        && elsewhere.stream().anyMatch(RoutingRules::isHealthy);
  }
}
