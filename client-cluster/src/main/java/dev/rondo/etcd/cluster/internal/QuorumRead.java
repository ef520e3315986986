package dev.rondo.etcd.cluster.internal;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends a linearizable read that returns no keys, to find out whether there is a quorum. */
public final class QuorumRead {
  /**
   * How long a snapshot waits for a quorum before it goes ahead without one. Covers an election.
   */
  private static final Duration SNAPSHOT_WAIT = Duration.ofSeconds(3);

  private QuorumRead() {}

  /** Returns the response header, which names a member that was up to date, and its revision. */
  public static CompletableFuture<ResponseHeader> send(Calls calls, String operation) {
    return calls.call(
        Rpcs.Kv.QUORUM_GET.named(operation), Rpcs.Kv.EMPTY_READ, RangeResponse::getHeader);
  }

  /** Like {@link #send}, but gives up early, because a snapshot must also work without a quorum. */
  public static CompletableFuture<ResponseHeader> beforeSnapshot(Calls calls) {
    return send(
        calls.within(Durations.min(SNAPSHOT_WAIT, calls.settings().timeout())),
        Rpcs.Maintenance.SNAPSHOT.operation());
  }

  /**
   * Returns {@code calls} pinned to the member that has sent {@code header}. Returns them unchanged
   * if there is no header, or if a proxy chooses the member.
   */
  public static Calls atResponder(Calls calls, @Nullable ResponseHeader header) {
    return header == null
        ? calls
        : calls.memberWithId(header.getMemberId()).map(calls::at).orElse(calls);
  }
}
