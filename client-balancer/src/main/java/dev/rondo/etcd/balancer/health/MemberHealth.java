package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.latency.MemberLatency;
import dev.rondo.etcd.balancer.latency.ReadObserver;
import dev.rondo.etcd.balancer.latency.ReadPath;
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
  private final MemberLatency localLatency = new MemberLatency();
  private final MemberLatency quorumLatency = new MemberLatency();
  private final AtomicInteger defragmentations = new AtomicInteger(); // in flight
  private volatile @Nullable ReadObserver readObserver; // null unless reads are measured
  private volatile boolean hasReceivedData;
  private volatile boolean isResponseDue; // although no call waits for it
  private volatile long leaderlessUntil;
  private volatile MemberVerdict atLastTick = MemberVerdict.HEALTHY;

  /** Creates the health of a member of which nothing is known. */
  public MemberHealth(HealthContext context) {
    this.context = context;
    this.liveness = new LivenessState(context.limits());
    this.quorum = new QuorumState(context.clock());
    this.leaderlessUntil = context.clock().nanoTime();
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

  public MemberLatency latency(ReadPath path) {
    return path == ReadPath.LOCAL ? localLatency : quorumLatency;
  }

  /** Returns the verdict for attempts that take this path. Only slowness depends on it. */
  public MemberVerdict verdict(ReadPath path) {
    MemberVerdict judged = atLastTick;
    if (judged != MemberVerdict.HEALTHY) {
      return judged;
    }
    if (isDefragmenting()) {
      return MemberVerdict.DEFRAGMENTING;
    }
    return latency(path).isSlow() ? MemberVerdict.SLOW : MemberVerdict.HEALTHY;
  }

  /**
   * Weighs the evidence at the end of a tick, and returns whether the verdict has changed.
   *
   * @param isInUse whether the connection accepts attempts
   */
  public boolean judge(boolean isInUse) {
    MemberVerdict before = atLastTick;
    atLastTick = isInUse ? fromEvidence() : MemberVerdict.HEALTHY;
    return atLastTick != before;
  }

  private MemberVerdict fromEvidence() {
    if (liveness.isSuspect()) {
      return MemberVerdict.SILENT;
    }
    return quorum.isUnconfirmed() ? MemberVerdict.NO_QUORUM : MemberVerdict.HEALTHY;
  }

  /** Returns whether ticks are needed to settle something, even without attempts. */
  public boolean isUndecided() {
    return liveness.isProbing()
        || isResponseDue
        || quorum.isInDoubt()
        || atLastTick == MemberVerdict.NO_QUORUM;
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

  /** Records whether the member has said that it sees no leader. */
  public void setLeaderless(boolean isLeaderless) {
    leaderlessUntil = context.clock().nanoTime() + (isLeaderless ? LEADERLESS.toNanos() : 0);
  }

  /** Returns whether the member has lately said that it sees no leader. */
  public boolean isLeaderless() {
    return context.clock().nanoTime() - leaderlessUntil < 0;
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
    }
    return was;
  }
}
