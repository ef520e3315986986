package dev.rondo.etcd.balancer.overview;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.KnownMember;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.routing.RoutingRules;

/**
 * The verdict about a member at one moment.
 *
 * @param endpoint where the client reaches the member, or looks for it
 * @param failsHandshake whether a certificate keeps the client from connecting
 */
record MemberSample(KnownMember member, Endpoint endpoint, boolean failsHandshake) {
  /** Returns 0 if the ID is not known. */
  long id() {
    return member.id().map(MemberId::value).orElse(0L);
  }

  /** Returns what all samples of this member have in common. */
  String key() {
    return member.id().map(MemberId::toString).orElseGet(endpoint::toString);
  }

  /** Returns whether one of the two is an endpoint that has stood for the other. */
  boolean mayContinue(MemberSample earlier) {
    return endpoint.equals(earlier.endpoint) && (id() == 0 || earlier.id() == 0);
  }

  MemberVerdict verdict() {
    return member.verdict();
  }

  boolean isSound() {
    return RoutingRules.isSound(verdict());
  }

  /** Reasons are not compared, because they may alternate between attempts to connect. */
  boolean hasCauseOf(MemberSample other) {
    return verdict() == other.verdict() && failsHandshake == other.failsHandshake;
  }

  /** Returns this member with the verdict of an earlier sample. */
  MemberSample withCauseOf(MemberSample earlier) {
    var judged =
        new KnownMember(
            member.id(),
            member.name(),
            member.address(),
            earlier.verdict(),
            earlier.member.reason());
    return new MemberSample(judged, endpoint, earlier.failsHandshake);
  }
}
