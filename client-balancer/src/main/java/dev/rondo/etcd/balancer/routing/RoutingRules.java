package dev.rondo.etcd.balancer.routing;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;

/** Says what each verdict means for attempts. It has no clock and no state. */
public final class RoutingRules {
  private RoutingRules() {}

  /** Returns whether attempts may start at a member. If none allows that, they wait. */
  public static boolean mayStart(MemberVerdict verdict) {
    return verdict != MemberVerdict.SILENT;
  }

  /** Returns whether writes wait for another leader. Each would wait for 7 s at this one. */
  static boolean holdsWritesBack(MemberVerdict ofLeader) {
    return ofLeader == MemberVerdict.NO_QUORUM;
  }

  /** Returns whether attempts start at a member only if no other one can take them. */
  static boolean isLastResort(MemberVerdict verdict) {
    return verdict == MemberVerdict.DEFRAGMENTING;
  }
}
