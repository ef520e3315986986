package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.KnownMember;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.routing.RoutingRules;

/**
 * A member's verdict at one moment.
 *
 * @param endpoint the endpoint at which the client reaches the member, or tries to reach it
 * @param failsHandshake whether a certificate problem prevents the client from connecting
 */
record MemberSample(KnownMember member, Endpoint endpoint, boolean failsHandshake) {
  /** Returns the member ID, or 0 if it is not known. */
  long id() {
    return member.id().map(MemberId::value).orElse(0L);
  }

  /**
   * Returns the key that identifies the member across samples: its ID, or its endpoint if the ID is
   * not known.
   */
  String key() {
    return member.id().map(MemberId::toString).orElseGet(endpoint::toString);
  }

  /**
   * Returns whether both samples may describe the same member, because they have the same endpoint
   * and at least one of them has no member ID.
   */
  boolean mayContinue(MemberSample earlier) {
    return endpoint.equals(earlier.endpoint) && (id() == 0 || earlier.id() == 0);
  }

  MemberVerdict verdict() {
    return member.verdict();
  }

  boolean isHealthy() {
    return RoutingRules.isHealthy(verdict());
  }

  /**
   * Returns whether both samples have the same verdict, and agree on whether there is a certificate
   * problem. The reason texts are not compared, because they may alternate between connection
   * attempts.
   */
  boolean hasSameCauseAs(MemberSample other) {
    return verdict() == other.verdict() && failsHandshake == other.failsHandshake;
  }

  /** Returns a copy of this sample with the verdict and the reason of an earlier sample. */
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
