package dev.rondo.etcd.seeds.run;

import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.LoginSetup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Draws the cluster of a run. */
final class ClusterDraw {
  private static final String STRICT_VERSION = "3.7.4";

  /** Three or four of the workloads' events fit into a message of this size. */
  private static final int SMALL_WATCH_BYTES = 160;

  private ClusterDraw() {}

  static ClusterSetup draw(EventLoop loop) {
    int members = loop.oneOf(List.of(1, 3, 3, 3, 3, 5));
    int watchBytes = loop.chance(0.25) ? SMALL_WATCH_BYTES : Integer.MAX_VALUE;
    Duration peerRoundTrip = members > 1 && loop.chance(0.25) ? loop.millis(2, 30) : Duration.ZERO;
    int age = loop.oneOf(List.of(0, 10_000, 100_000_000));
    if (loop.chance(0.7)) {
      return new ClusterSetup(
          loop.oneOf(List.of("3.4.23", "3.5.16", "3.6.5")),
          members,
          watchBytes,
          Optional.empty(),
          peerRoundTrip,
          age);
    }
    var logins =
        new LoginSetup(
            loop.millis(2_500, 6_000),
            /* isJwt= */ loop.chance(0.5),
            /* isStrict= */ loop.chance(0.7));
    return new ClusterSetup(
        logins.isStrict() ? STRICT_VERSION : "3.5.16",
        members,
        watchBytes,
        Optional.of(logins),
        peerRoundTrip,
        age);
  }
}
