package dev.rondo.etcd.lease.stream;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberKey;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tries whether the leader answers renewals, while they go to another member. It gets a copy of
 * one, so a leader that answers only probes costs no lease any time. Used by tasks only.
 */
public final class LeaderTrial {
  /** The least time between two trials, and so between two moves. */
  private static final Duration PAUSE = Duration.ofSeconds(5);

  private final Calls calls;
  private final Function<Calls, RenewalStream> opener;
  private @Nullable RenewalStream stream;
  private long mayStartAt;

  public LeaderTrial(Calls calls, Function<Calls, RenewalStream> opener) {
    this.calls = calls;
    this.opener = opener;
    this.mayStartAt = calls.scheduler().nanoTime();
  }

  /** Renews a lease at the leader too, unless {@code current} leads or a trial was recent. */
  public void startIfDue(MemberKey current, LeaseId id) {
    boolean isElsewhere = calls.leader().filter(leader -> !leader.equals(current)).isPresent();
    if (isElsewhere && calls.scheduler().nanoTime() - mayStartAt >= 0) {
      cancel();
      mayStartAt = calls.scheduler().nanoTime() + PAUSE.toNanos();
      stream = opener.apply(calls);
      stream.send(id);
    }
  }

  /**
   * Handles a response. Returns whether it ends the trial, and the caller is to take its stream.
   */
  public boolean succeedsWith(RenewalStream answering) {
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

  public void cancel() {
    if (stream != null) {
      stream.cancel("renewals do not move to this member");
      stream = null;
    }
  }
}
