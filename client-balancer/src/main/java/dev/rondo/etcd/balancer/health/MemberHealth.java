package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.limits.Limits.TICK;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.latency.MemberLatency;
import dev.rondo.etcd.balancer.latency.ReadObserver;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.latency.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.Uploads;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the evidence about the member of one connection, and turns it into a {@link
 * MemberVerdict}.
 *
 * <p>Calls report their evidence, and routing reads the verdict, on any thread. The rest runs in
 * gRPC's synchronization context.
 */
public final class MemberHealth {
  /** How long it counts that a member saw no leader. Calls that wait for one ask more often. */
  private static final Duration LEADERLESS = Duration.ofSeconds(3);

  private final HealthContext context;
  private final LivenessState liveness;
  private final QuorumState quorum;
  private final Freshness freshness;
  private final ResponseTime responseTime;
  private final Uploads uploads;
  private final MemberLatency localLatency = new MemberLatency();
  private final MemberLatency quorumLatency = new MemberLatency();
  private final AtomicInteger defragmentations = new AtomicInteger(); // in flight
  private volatile @Nullable ReadObserver readObserver; // null unless reads are measured
  private volatile @Nullable BalancedRequests balanced;
  private volatile boolean hasReceivedData;
  private volatile boolean isResponseDue; // although no call waits for it
  private volatile @Nullable Long leaderlessAt; // when the member last said that it sees none
  private volatile String version = "";
  private volatile MemberVerdict judged = MemberVerdict.HEALTHY; // by all that needs ticks
  private boolean isVerdictNew;
  private long heardAt;

  /** Creates the health of a member of which nothing is known. */
  public MemberHealth(HealthContext context) {
    this.context = context;
    this.liveness = new LivenessState(context.limits());
    this.quorum = new QuorumState(context.clock());
    this.freshness = new Freshness(context.clock());
    this.responseTime = new ResponseTime(context.clock());
    this.uploads = new Uploads(context.clock()::nanoTime);
    this.heardAt = context.clock().nanoTime();
  }

  public HealthContext context() {
    return context;
  }

  public LivenessState liveness() {
    return liveness;
  }

  public QuorumState quorum() {
    return quorum;
  }

  public Freshness freshness() {
    return freshness;
  }

  public Uploads uploads() {
    return uploads;
  }

  public ResponseTime responseTime() {
    return responseTime;
  }

  /** Returns null unless the connection leads to a balancer of requests. */
  public @Nullable BalancedRequests balanced() {
    return balanced;
  }

  /** Records that the connection leads to a balancer of requests. */
  public BalancedRequests becomeBalanced() {
    BalancedRequests made = new BalancedRequests(context.clock());
    balanced = made;
    return made;
  }

  public MemberLatency latency(ReadPath path) {
    return path == ReadPath.LOCAL ? localLatency : quorumLatency;
  }

  /** Returns the verdict. The member is slow if it is slow on either path. */
  public MemberVerdict verdict() {
    MemberVerdict now = judged;
    if (now != MemberVerdict.HEALTHY) {
      return now;
    }
    if (isDefragmenting()) {
      return MemberVerdict.DEFRAGMENTING;
    }
    return localLatency.isSlow() || quorumLatency.isSlow()
        ? MemberVerdict.SLOW
        : MemberVerdict.HEALTHY;
  }

  /** Returns the evidence for a verdict that this member has, for people. */
  public String reason(MemberVerdict verdict) {
    String noQuorum = isLeaderless() ? "it sees no leader" : "it lets a write and a probe wait";
    return switch (verdict) {
      case HEALTHY, NOT_CONNECTED -> "nothing speaks against it";
      case SLOW ->
          "it answers reads " + slowBy().orElse(Duration.ZERO) + " later than the quickest member";
      case DEFRAGMENTING -> "this client has asked it to defragment its store";
      case STALE -> "it does not confirm heartbeats in time, and no other member does better";
      case NO_QUORUM -> noQuorum;
      case BEHIND ->
          "it has not confirmed that it is current, while another member has done so twice";
      case ISOLATED -> noQuorum + ", while another member has a quorum";
      case SILENT -> "it does not respond to a probe, while another member does";
    };
  }

  /** Weighs the evidence at the end of a tick, and returns whether the verdict has changed. */
  public boolean judge() {
    updateVerdict();
    boolean isNew = isVerdictNew;
    isVerdictNew = false;
    return isNew;
  }

  private void updateVerdict() {
    MemberVerdict next = fromEvidence();
    isVerdictNew |= next != judged;
    judged = next;
  }

  private MemberVerdict fromEvidence() {
    if (liveness.isSuspect()) {
      return MemberVerdict.SILENT;
    }
    boolean lacksQuorum = quorum.isUnconfirmed(liveness.promptTicks()) || isLeaderless();
    if (freshness.isBehind()) {
      return lacksQuorum ? MemberVerdict.ISOLATED : MemberVerdict.BEHIND;
    }
    if (lacksQuorum) {
      return MemberVerdict.NO_QUORUM;
    }
    return freshness.isStale() ? MemberVerdict.STALE : MemberVerdict.HEALTHY;
  }

  /** Returns whether ticks are needed to settle something, even without attempts. */
  public boolean isUndecided() {
    return liveness.isProbing()
        || isResponseDue
        || quorum.isInDoubt()
        || isVerdictNew
        || (judged != MemberVerdict.HEALTHY && judged != MemberVerdict.BEHIND);
  }

  /** Returns whether the caller may send a quorum probe, which is so unless one is in flight. */
  public boolean tryStartQuorumProbe() {
    boolean may = quorum.tryStartProbe();
    if (may) {
      freshness.probeStarted();
      context.clock().start();
    }
    return may;
  }

  /** Records the end of that probe. */
  public void quorumProbeCompleted(ProbeResult result) {
    quorum.probeCompleted(result);
    freshness.probeCompleted(result);
    if (freshness.isBehind()) {
      context.clock().start(); // the next tick may end the verdict
    }
  }

  /** Returns by how much the member is slow, on the path where that is most. */
  public Optional<Duration> slowBy() {
    return Stream.of(localLatency, quorumLatency)
        .flatMap(latency -> latency.slowBy().stream())
        .max(Comparator.naturalOrder());
  }

  public void setReadObserver(ReadObserver observer) {
    readObserver = observer;
  }

  /** Records the start of a read that may be copied. */
  public void readStarted() {
    ReadObserver observer = readObserver;
    if (observer != null) {
      observer.readStarted();
    }
  }

  /** Records the success of such a read. */
  public void readCompleted(ReadPath path, long nanos) {
    ReadObserver observer = readObserver;
    if (observer != null) {
      latency(path).readCompleted(nanos);
      observer.readCompleted(path, nanos);
    }
  }

  public void defragmentationStarted() {
    defragmentations.incrementAndGet();
  }

  public void defragmentationEnded() {
    defragmentations.decrementAndGet();
  }

  /** Returns whether a request of this client may keep the member from responding to others. */
  public boolean isDefragmenting() {
    return defragmentations.get() > 0;
  }

  /** Returns the member's version of etcd, to any thread; empty until it has reported one. */
  public String version() {
    return version;
  }

  public void setVersion(String reported) {
    version = reported;
  }

  /**
   * Records whether the member sees no leader. That takes effect at once: writes may wait for it.
   */
  public void setLeaderless(boolean isLeaderless) {
    leaderlessAt = isLeaderless ? context.clock().nanoTime() : null;
    updateVerdict();
    if (isVerdictNew) {
      context.clock().start();
    }
  }

  /** Returns whether the member has lately said that it sees no leader, and not shown one since. */
  public boolean isLeaderless() {
    Long seenAt = leaderlessAt;
    return seenAt != null
        && context.clock().nanoTime() - seenAt < LEADERLESS.toNanos()
        && !freshness.isCurrentAt(seenAt);
  }

  /** Records that data has arrived. Called for every response, so it avoids volatile writes. */
  public void dataReceived() {
    if (!hasReceivedData) {
      hasReceivedData = true;
    }
    if (isResponseDue) {
      isResponseDue = false;
    }
  }

  /** Records a request that is no call in flight. A response is due until data arrives. */
  public void expectResponse() {
    isResponseDue = true;
    context.clock().start();
  }

  public boolean isResponseDue() {
    return isResponseDue;
  }

  /** Returns whether data has arrived since the last call of this method. */
  public boolean takeDataReceived() {
    boolean was = hasReceivedData;
    if (was) { // an unconditional write could lose data that arrives just now
      hasReceivedData = false;
      heardAt = context.clock().nanoTime();
    }
    return was;
  }

  /** Returns when {@link #takeDataReceived} was last true. */
  public long heardAt() {
    return heardAt;
  }

  /** Returns the limits for this member at present. */
  public Limits limits() {
    BalancedRequests known = balanced;
    return new Limits(
        context.limits(),
        liveness.roundTrip(),
        known == null ? freshness.took().toNanos() : known.answerTime(),
        (long) (context.slowReads().average() * TICK),
        (long) (context.slowWrites().average() * TICK));
  }

  /** Returns whether the connection leads to a balancer of requests. */
  public boolean isBalancer() {
    return balanced != null;
  }

  /** Returns whether it leads to one that may give a new stream to another member. */
  public boolean balancesStreams() {
    BalancedRequests known = balanced;
    return known != null && !known.isProxy();
  }

  /** Returns whether probes have just shown that some members behind it fail while others work. */
  public boolean hasFaultyMember() {
    BalancedRequests known = balanced;
    return known != null && known.hasFaultyMember();
  }

  /** Returns whether the member is known to have all that was committed before this time. */
  public boolean isCurrentAt(long time) {
    return freshness.isCurrentAt(time);
  }
}
