package dev.rondo.etcd.seeds.run;

import dev.rondo.etcd.seeds.progress.ClientLoad;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import java.time.Duration;
import java.util.List;

/**
 * What the clients of a run have in common, besides the cluster.
 *
 * @param hasSidecar whether a proxy keeps their connections, and answers for dead members
 * @param wasMemberReplaced whether a restore gives the cluster another id
 * @param valueBytes the size of the values that are written at a fixed rate; 0 for none
 */
public record ClientSetup(
    boolean hasSidecar, boolean wasMemberReplaced, int valueBytes, long bytesPerSecond) {
  private static final long MEGABIT = 125_000;

  /** A follower forwards one renewal at a time. All of one client take no longer than this. */
  private static final Duration RENEWALS = Duration.ofMillis(400);

  /** Each value takes 50 ms to arrive. */
  static final ClientSetup SLOW_RESPONSES =
      new ClientSetup(
          /* hasSidecar= */ false, /* wasMemberReplaced= */ false, 100_000, 16 * MEGABIT);

  static ClientSetup draw(EventLoop loop, ClusterSetup cluster, boolean needsWriter) {
    int valueBytes =
        needsWriter || loop.chance(0.15)
            ? loop.oneOf(List.of(100, 2_000, 20_000, 50_000, 100_000, 200_000, 1_000_000))
            : 0;
    return new ClientSetup(
        loop.chance(0.3),
        cluster.members() > 1 && loop.chance(0.3),
        valueBytes,
        Math.max(20L * valueBytes, loop.oneOf(List.of(10, 10, 100, 1_000)) * MEGABIT));
  }

  ClientLoad drawLoad(EventLoop loop, ClusterSetup cluster, boolean isWriter) {
    int maxLeases = (int) RENEWALS.dividedBy(cluster.peerRoundTrip().plusMillis(2));
    return new ClientLoad(
        loop.chance(0.25) ? loop.millis(2, 100) : Duration.ZERO,
        bytesPerSecond,
        isWriter ? valueBytes : 0,
        loop.chance(0.1) ? 1 + loop.random().nextInt(maxLeases) : 1);
  }
}
