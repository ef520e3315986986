package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.internal.ReadableKey;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.latency.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.limits.Budget;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.Limits.BalancerLimits;
import dev.rondo.etcd.balancer.limits.Limits.ProbeLimits;
import dev.rondo.etcd.balancer.login.Token;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the member of one connection has a leader with a quorum, with a linearizable read.
 * etcd refuses a user without permission only after it has contacted the leader, so that refusal
 * confirms the quorum as well. Others do not: a learner, or a member that is starting, sends them
 * by itself.
 *
 * <p>At most one probe is in flight. Runs in gRPC's synchronization context.
 */
public final class QuorumProber {
  /** Is notified of the end of each probe. */
  public interface QuorumListener {
    /** Called when a probe that began at this time has confirmed a quorum. The term may be 0. */
    default void onQuorum(long startNanos, long term) {}

    default void onRefusal(Code code) {}
  }

  private final ProbeSender sender;
  private final MemberHealth health;
  private final Budget faultProbes;

  private QuorumListener listener = new QuorumListener() {};
  private long timeout = ProbeLimits.MIN_TIMEOUT;
  private boolean isLearner;
  private boolean isInFlight;

  /** Creates a prober without a listener. */
  public QuorumProber(ProbeSender sender) {
    this.sender = sender;
    this.health = sender.connection.health();
    this.faultProbes = new Budget(BalancerLimits.PROBES, health.clock()::nanoTime);
  }

  public void setListener(QuorumListener given) {
    listener = given;
  }

  /** Sets whether the member is a learner, which cannot confirm a quorum. */
  public void setLearner(boolean given) {
    isLearner = given;
  }

  /** Returns whether the member can be asked. */
  public boolean canConfirm() {
    return sender.connection.isReady() && !isLearner;
  }

  public void probe() {
    if (canConfirm() && !isInFlight) {
      send(ProbeRequest.READ, sender.credentials.mayNameUnknownUser() ? sender.token() : null);
    }
  }

  /** As {@link #probe}, for a request at a balancer of requests, which may be late for long. */
  public void lookForFault() {
    if (!isInFlight && faultProbes.trySpend()) {
      probe();
    }
  }

  /**
   * As {@link #probe}, but with the token and a key of the user, if there are any. Heartbeats go on
   * all day, so they should not show as failed requests in etcd's metrics.
   */
  public void heartbeat() {
    if (!canConfirm() || isInFlight) {
      return;
    }
    ReadableKey key = sender.connection.readableKey();
    boolean needsRevision = key != null && (key.isProxied() || health.isBalancer());
    if (sender.credentials.mayNameUnknownUser() || needsRevision) {
      sender.timers.scheduler().execute(sender.credentials::logInUnlessLoggedIn);
    }
    send(ProbeRequest.heartbeat(key), sender.credentials.tokenKnownAt(sender.connection.member()));
  }

  private void send(ProbeRequest<?, ?> read, @Nullable Token token) {
    health.confirmations().probeStarted();
    long start = health.clock().nanoTime();
    if (token == null && sender.credentials.mayNameUnknownUser()) {
      health.latency(ReadPath.QUORUM).newProbe(start).ended(start, ProbeResult.REFUSED);
      health.confirmations().probeEnded(ProbeResult.REFUSED);
    } else {
      isInFlight = true;
      sender.sendTimed(read, token, timeout, response -> ended(start, response));
    }
  }

  /** The next probe gets twice the time that this one took, because etcd may only be slow. */
  private void ended(long start, ProbeResponse<?> response) {
    isInFlight = false;
    timeout = Limits.clamp(2 * response.took(), ProbeLimits.MIN_TIMEOUT, ProbeLimits.MAX_TIMEOUT);
    health.confirmations().probeEnded(response.result());
    if (response.result() != ProbeResult.ANSWERED) {
      listener.onRefusal(response.code());
      return;
    }
    if (!health.isBalancer()) { // or else the RepeatedProbe knows which time counts
      health.confirmations().probeTook(health.clock().nanoTime() - start);
    }
    if (response.isAuthRefusal()) {
      health.confirmations().probeWasBlind();
    }
    listener.onQuorum(start, response.header().getRaftTerm());
  }
}
