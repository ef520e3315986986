package dev.rondo.etcd.micrometer;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.KnownMember;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import io.micrometer.core.instrument.Meter;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Maintains the {@code etcd.client.members} gauges: one for each combination of a member and a
 * verdict (the client's assessment of the member's health). A member's gauges are removed when the
 * connection no longer lists that member.
 */
final class MemberGauges {
  private static final Set<MemberVerdict> VERDICTS =
      EnumSet.complementOf(EnumSet.of(MemberVerdict.DEFRAGMENTING));

  private record MemberTags(String member, String address) {
    MemberTags(KnownMember known) {
      this(known.label(), known.address());
    }
  }

  private final Connection connection;
  private final RegisteredMeters meters;
  private final Map<MemberTags, List<Meter>> gauges = new HashMap<>(); // guarded by this

  MemberGauges(Connection connection, RegisteredMeters meters) {
    this.connection = connection;
    this.meters = meters;
  }

  synchronized void update() {
    List<MemberTags> current = connection.members().stream().map(MemberTags::new).toList();
    gauges.forEach(
        (tags, own) -> {
          if (!current.contains(tags)) {
            own.forEach(meters::remove);
          }
        });
    gauges.keySet().retainAll(current);
    for (MemberTags tags : current) {
      gauges.computeIfAbsent(
          tags, absent -> VERDICTS.stream().map(verdict -> gauge(tags, verdict)).toList());
    }
  }

  private Meter gauge(MemberTags tags, MemberVerdict verdict) {
    return meters.gauge(
        "members",
        "1 if the member has this verdict, otherwise 0",
        () ->
            connection.members().stream()
                .filter(
                    member -> member.verdict() == verdict && new MemberTags(member).equals(tags))
                .count(),
        "member",
        tags.member(),
        "address",
        tags.address(),
        "verdict",
        verdict.name());
  }
}
