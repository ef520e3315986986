package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.api.MemberId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The only member that a connection to an advertised URL accepts. Such a URL may lead elsewhere on
 * the client's network, so the server must identify itself before it gets a password or a token.
 */
public record RequiredMember(long clusterId, long memberId) {
  /** Returns why the server that has sent {@code report} must not be used, if it must not. */
  public Optional<String> objection(@Nullable MemberReport report) {
    if (report == null || report.clusterId() == 0 || report.memberId() == 0) {
      return Optional.of("the server does not report its cluster ID and member ID without a login");
    }
    if (report.clusterId() != clusterId) {
      return Optional.of(
          "the server belongs to another cluster, " + Long.toHexString(report.clusterId()));
    }
    return report.memberId() == memberId
        ? Optional.empty()
        : Optional.of("the server is another member, " + MemberId.of(report.memberId()));
  }
}
