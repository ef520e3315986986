package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.health.Budget;
import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.Limits.L7Limits;
import dev.rondo.etcd.balancer.health.Limits.ProbeLimits;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.ReadPath;
import dev.rondo.etcd.balancer.health.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.internal.ReadableKey;
import org.jspecify.annotations.Nullable;

/**
 * Sends quorum probes on one connection. A quorum probe is a linearizable read, which checks
 * whether the member has a leader that has a quorum.
 *
 * <p>etcd checks the user's permission only after it has contacted the leader, so a permission
 * error confirms the quorum too. Other errors do not, because a learner or a member that is
 * starting returns them without contacting the leader.
 *
 * <p>At most one probe is in flight. Runs in gRPC's synchronization context.
 */
final class QuorumProber {

  private final ConnectedMember member;
  private final ProbeSender sender;
  private final MemberHealth health;
  private final Budget faultProbes;

  private long timeout = ProbeLimits.MIN_TIMEOUT;

  private boolean isInFlight;

  QuorumProber(ConnectedMember member, ProbeSender sender) {
    this.member = member;
    this.sender = sender;
    this.health = sender.connection.health();
    this.faultProbes = new Budget(L7Limits.PROBES, health.clock()::nanoTime);
  }

  void probe() {
    if (member.canConfirm() && !isInFlight) {
      send(ProbeRequest.READ, sender.credentials.mayUseCertificateAsUser() ? sender.token() : null);
    }
  }

  /**
   * Like {@link #probe}, but limited by a budget. Used while a request is overdue behind an L7 load
   * balancer, which can last for a long time.
   */
  void lookForFault() {
    if (!isInFlight && faultProbes.trySpend()) {
      probe();
    }
  }

  /**
   * Returns whether probes have recently shown that a member behind this L7 load balancer is
   * faulty. If they have not, sends another probe to look for a faulty member.
   */
  boolean isFaultShown() {
    if (!health.hasFaultyMember()) {
      lookForFault();
    }
    return health.hasFaultyMember();
  }

  /**
   * Sends a watch heartbeat. Unlike {@link #probe}, it uses the user's token and a key that the
   * user may read, if those are available. Heartbeats are sent continuously, so they should not
   * show up as failed requests in etcd's metrics. They continue after a disconnect, for as long as
   * stranded watches keep the connection open.
   */
  void heartbeat() {
    if (!sender.connection.isOpen() || !member.isVoter() || isInFlight) {
      return;
    }
    ReadableKey key = sender.connection.readableKey();
    boolean needsRevision = key != null && (key.isProxied() || health.isL7LoadBalancer());
    if (sender.credentials.mayUseCertificateAsUser() || needsRevision) {
      sender.timers.scheduler().execute(sender.credentials::logInUnlessLoggedIn);
    }
    send(ProbeRequest.heartbeat(key), sender.credentials.tokenKnownAt(sender.connection.member()));
  }

  private void send(ProbeRequest<?, ?> read, @Nullable Token token) {
    health.confirmations().probeStarted();
    long start = health.clock().nanoTime();
    if (token == null && sender.credentials.mayUseCertificateAsUser()) {
      health.latency(ReadPath.QUORUM).newProbe(start).ended(start, ProbeResult.REFUSED);
      health.confirmations().probeEnded(ProbeResult.REFUSED);
    } else {
      isInFlight = true;
      // While a fleet logs in, reads take seconds, and etcd logs each one that the client cancels.
      // Heartbeats get the same timeout, or their member would seem slower than the other members.
      boolean isWithoutToken = sender.credentials.isWithoutToken();
      sender.sendTimed(
          read,
          token,
          isWithoutToken ? Math.max(timeout, Limits.FALLBACK_TIMEOUT) : timeout,
          response -> ended(start, response));
    }
  }

  /**
   * Handles the end of a probe. The timeout of the next probe is twice the time that this probe
   * took, within limits, because etcd may just be slow.
   */
  private void ended(long start, ProbeResponse<?> response) {
    isInFlight = false;
    timeout = Limits.clamp(2 * response.took(), ProbeLimits.MIN_TIMEOUT, ProbeLimits.MAX_TIMEOUT);
    health.confirmations().probeEnded(response.result());
    if (response.result() != ProbeResult.ANSWERED) {
      member.onRefusal(response.code());
      return;
    }
    if (!health.isL7LoadBalancer()) { // behind an L7 load balancer, RepeatedProbe records the time
      health.confirmations().probeTook(health.clock().nanoTime() - start);
    }
    if (response.isAuthRefusal()) {
      health.confirmations().probeShowedNoRevision();
    }
    member.onQuorum(start, response.header().getRaftTerm());
  }
}
