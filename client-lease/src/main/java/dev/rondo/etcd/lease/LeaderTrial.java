package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberKey;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether the leader answers renewals, before the renewals move back to it from another
 * member. The trial sends a duplicate of one renewal to the leader. If the leader answers probes
 * but not renewals, no lease loses any time, because the original renewal still goes to the other
 * member. Confined to the renewer's task loop.
 */
final class LeaderTrial {
  /**
   * The minimum time between two trials. It limits how often the renewals move when elections are
   * frequent.
   */
  private static final Duration MIN_TRIAL_INTERVAL = Duration.ofSeconds(5);

  private final Calls calls;
  private final Function<Calls, RenewalStream> opener;
  private @Nullable RenewalStream stream;
  private long mayStartAt;

  LeaderTrial(Calls calls, Function<Calls, RenewalStream> opener) {
    this.calls = calls;
    this.opener = opener;
    this.mayStartAt = calls.scheduler().nanoTime();
  }

  /**
   * Starts a trial by also sending the lease's renewal to the leader. Does nothing if the leader is
   * unknown, if {@code current} is the leader, or if the last trial was too recent.
   */
  void startIfDue(MemberKey current, LeaseId id) {
    boolean isElsewhere = calls.leader().filter(leader -> !leader.equals(current)).isPresent();
    if (isElsewhere && calls.scheduler().nanoTime() - mayStartAt >= 0) {
      cancel();
      mayStartAt = calls.scheduler().nanoTime() + MIN_TRIAL_INTERVAL.toNanos();
      stream = opener.apply(calls);
      stream.send(id);
    }
  }

  /**
   * Handles a response on the stream {@code answering}. Returns true if that is the trial's stream
   * and its member is the leader. The trial has then succeeded, and the caller takes over the
   * stream.
   */
  boolean succeedsWith(RenewalStream answering) {
    if (answering != stream) {
      return false;
    }
    if (!answering.member().equals(calls.leader())) {
      cancel();
      return false;
    }
    stream = null;
    return true;
  }

  void cancel() {
    if (stream != null) {
      stream.cancel("renewals do not move to this member");
      stream = null;
    }
  }
}
