package dev.rondo.etcd.companion.engine;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.companion.consensus.Consensus;
import dev.rondo.etcd.companion.consensus.KnownLeader;
import dev.rondo.etcd.companion.consensus.NotProposedException;
import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.companion.error.FutureFailures;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Appends commands to the log, in batches. Commands that arrive while the maximum number of batches
 * is in flight are sent together in the next batch. Safe for use by many threads.
 *
 * <p>A batch that was certainly not appended is retried until its commands time out, as etcd's
 * followers keep proposals while there is no leader. A batch with an unknown outcome is not
 * retried: either it is applied later, or its commands time out.
 */
final class Proposals implements AutoCloseable {
  static final int MAX_UNAPPLIED = 5000;
  static final int MAX_IN_FLIGHT = 2; // fewer batches in flight make larger batches
  static final int MAX_COMMANDS = 1000;
  static final int MAX_BATCH_BYTES = 1024 * 1024;
  private static final Duration RETRY = Duration.ofMillis(20);
  private static final Duration SWEEP = Duration.ofMillis(100);

  private final Consensus consensus;
  private final LeadershipNotifier leadershipNotifier;
  private final PendingProposals pendingProposals;
  private final PeerMonitor peerMonitor;
  private final EngineExecutors engineExecutors;
  private final long memberId;
  private final int maxRequestBytes;
  private final Duration electionTimeout;
  private final Duration timeout;
  private final AtomicLong requestIds = new AtomicLong();
  private final Future<?> sweeping;

  // All guarded by this.
  private final ArrayDeque<Proposal> waiting = new ArrayDeque<>();
  private int inFlight;
  private boolean isDelayed; // while a refused batch waits for its retry
  private boolean isClosed;

  Proposals(
      EngineSettings settings,
      Consensus consensus,
      LeadershipNotifier leadershipNotifier,
      PendingProposals pendingProposals,
      PeerMonitor peerMonitor,
      EngineExecutors engineExecutors) {
    this.consensus = consensus;
    this.leadershipNotifier = leadershipNotifier;
    this.pendingProposals = pendingProposals;
    this.peerMonitor = peerMonitor;
    this.memberId = settings.memberId();
    this.maxRequestBytes = settings.limits().bytes();
    this.engineExecutors = engineExecutors;
    this.electionTimeout = settings.electionTimeout();
    this.timeout = settings.requestTimeout();
    this.sweeping = engineExecutors.every(SWEEP, this::sweep);
    leadershipNotifier.onChange(this::release);
  }

  /**
   * Proposes a client's command. Completes with the command's response when this member has applied
   * it. Cancelling the future withdraws the command if it is not in flight yet.
   */
  <T extends MessageLite> CompletableFuture<T> propose(Command.Builder change) {
    return propose(change, maxRequestBytes);
  }

  private <T extends MessageLite> CompletableFuture<T> propose(
      Command.Builder change, int maxBytes) {
    if (consensus.committedIndex() - consensus.appliedIndex() > MAX_UNAPPLIED) {
      return CompletableFuture.failedFuture(EtcdError.TOO_MANY_REQUESTS.exception());
    }
    var command = change.setRequestId(requestIds.incrementAndGet()).build();
    var proposal = new Proposal(command, engineExecutors.now());
    if (proposal.size() > maxBytes) {
      return CompletableFuture.failedFuture(EtcdError.REQUEST_TOO_LARGE.exception());
    }
    synchronized (this) {
      if (isClosed) {
        return CompletableFuture.failedFuture(EtcdError.STOPPED.exception());
      }
      pendingProposals.add(proposal);
      waiting.add(proposal);
    }
    pump();
    @SuppressWarnings("unchecked") // each type of command has its own type of response
    var result = (CompletableFuture<T>) proposal.result();
    return result;
  }

  /**
   * Proposes a command of the server itself. A low limit for clients must not keep a member from
   * starting, or a lease from expiring.
   */
  <T extends MessageLite> CompletableFuture<T> proposeOwn(Command.Builder change) {
    return propose(change, RequestLimits.MAX_BYTES);
  }

  private void pump() {
    for (var batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
      try {
        handOver(batch);
      } catch (OutOfMemoryError e) {
        landed(batch, e); // its commands time out, but it must not hold up later batches
      }
    }
  }

  private synchronized List<Proposal> nextBatch() {
    if (isClosed || isDelayed || inFlight >= MAX_IN_FLIGHT) {
      return List.of();
    }
    var batch = new ArrayList<Proposal>();
    int bytes = 0;
    for (var next = waiting.peek(); next != null; next = waiting.peek()) {
      if (!batch.isEmpty() && bytes + next.size() > MAX_BATCH_BYTES) {
        break;
      }
      waiting.remove();
      if (!next.result().isDone()) {
        batch.add(next);
        bytes += next.size();
      }
      if (batch.size() >= MAX_COMMANDS) {
        break;
      }
    }
    inFlight += batch.isEmpty() ? 0 : 1;
    return batch;
  }

  private void handOver(List<Proposal> batch) {
    var entry = pendingProposals.newBatch();
    for (var proposal : batch) {
      proposal.handedOver(true);
      entry.addCommands(proposal.command());
    }
    var unused =
        consensus
            .propose(entry.build().toByteString())
            .whenComplete((done, failure) -> landed(batch, failure));
  }

  private void landed(List<Proposal> batch, @Nullable Throwable failure) {
    boolean isBack =
        failure != null && FutureFailures.cause(failure) instanceof NotProposedException;
    synchronized (this) {
      inFlight--;
      if (isBack) {
        takeBack(batch);
      }
    }
    if (isBack) {
      engineExecutors.after(RETRY, this::release);
    } else {
      pump();
    }
  }

  /** Puts a refused batch back at the head of the queue. The caller holds the lock. */
  private void takeBack(List<Proposal> batch) {
    isDelayed = true;
    for (int i = batch.size() - 1; i >= 0; i--) {
      batch.get(i).handedOver(false);
      waiting.addFirst(batch.get(i));
    }
  }

  private void release() {
    synchronized (this) {
      isDelayed = false;
    }
    pump();
  }

  private void sweep() {
    long now = engineExecutors.now();
    for (var proposal : pendingProposals.all()) {
      if (now - proposal.since() >= timeout.toNanos()) {
        proposal.result().completeExceptionally(timeout(proposal));
      }
    }
    synchronized (this) {
      waiting.removeIf(proposal -> proposal.result().isDone());
    }
  }

  /** Returns the error that etcd reports for the likely cause of the timeout. */
  private RuntimeException timeout(Proposal proposal) {
    long since = proposal.since();
    long leader = leadershipNotifier.now().leader();
    if (!proposal.isHandedOver() && leader == KnownLeader.NONE) {
      return Status.DEADLINE_EXCEEDED
          .withDescription("context deadline exceeded")
          .asRuntimeException();
    }
    if (leadershipNotifier.isBeforeElection(since, electionTimeout)) {
      return EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL.exception();
    }
    return (isConnected(leader, since)
            ? EtcdError.TIMEOUT
            : EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST)
        .exception();
  }

  private boolean isConnected(long leader, long since) {
    if (leader == KnownLeader.NONE) {
      return true; // without a leader, a lost connection is not the cause
    }
    return leader == memberId
        ? peerMonitor.isConnectedToQuorumSince(since)
        : peerMonitor.isConnectedSince(since, leader);
  }

  /** Fails all pending proposals with STOPPED. */
  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
      waiting.clear();
    }
    sweeping.cancel(false);
    for (var proposal : pendingProposals.all()) {
      proposal.result().completeExceptionally(EtcdError.STOPPED.exception());
    }
  }
}
