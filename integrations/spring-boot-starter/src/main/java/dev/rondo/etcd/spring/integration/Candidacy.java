package dev.rondo.etcd.spring.integration;

import dev.rondo.etcd.coordination.Campaign;
import dev.rondo.etcd.coordination.Election;
import dev.rondo.etcd.coordination.Leadership;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Campaign} from a start of an initiator to its stop, with a term for each leadership.
 */
final class Candidacy {
  private final CandidateCallbacks callbacks;
  private final ThreadFactory threads;
  private final CompletableFuture<Campaign> campaign = new CompletableFuture<>();
  private volatile boolean isStopped;
  private volatile @Nullable LeaderTerm term; // the last one

  Candidacy(CandidateCallbacks callbacks, ThreadFactory threads) {
    this.callbacks = callbacks;
    this.threads = threads;
  }

  /**
   * Returns a factory with the caller's group and class loader, whoever starts a candidacy later.
   */
  static ThreadFactory threads() {
    ThreadGroup group = Thread.currentThread().getThreadGroup();
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return task -> new CandidateThread(task, group, loader);
  }

  void start(Election election) {
    campaign.complete(
        election.startCampaign(
            callbacks.candidate().getId(), this::lead, task -> threads.newThread(task).start()));
  }

  /** Returns a future that completes when the term is revoked and the candidate has left. */
  CompletableFuture<Void> stop() {
    isStopped = true;
    CompletableFuture<Void> ended = campaign.thenCompose(Campaign::closeAsync);
    term().ifPresent(LeaderTerm::yield);
    return ended;
  }

  boolean isRunning() {
    return !isStopped && (!campaign.isDone() || campaign.join().isRunning());
  }

  static boolean isOnCandidateThread() {
    return Thread.currentThread() instanceof CandidateThread;
  }

  Optional<LeaderTerm> term() {
    return Optional.ofNullable(term).filter(LeaderTerm::isLeader);
  }

  /** The callbacks have another thread, because the end of a term interrupts only onGranted. */
  private void lead(Leadership leadership) {
    LeaderTerm next = new LeaderTerm(leadership, callbacks.candidate().getRole());
    term = next;
    if (isStopped || !next.isLeader()) {
      next.yield();
      return;
    }
    var served = new CompletableFuture<Optional<RuntimeException>>();
    Thread thread = threads.newThread(() -> served.complete(callbacks.serve(next)));
    thread.start();
    next.awaitEnd();
    if (!leadership.stopAndJoin(thread, next::yield)) {
      callbacks.stopEndpoints(next.getRole()); // System.exit has skipped the revocation
    }
    Optional<RuntimeException> failure = served.getNow(Optional.empty());
    if (failure.isPresent()) {
      throw failure.get(); // the campaign logs it, and pauses for longer
    }
  }

  /** Keeps an application without a server alive, as the thread of Spring's initiator does. */
  private static final class CandidateThread extends Thread {
    @SuppressWarnings("ThreadPriorityCheck") // restores the default
    CandidateThread(Runnable task, @Nullable ThreadGroup group, @Nullable ClassLoader loader) {
      super(group, task, "rondo-candidate", 0, /* inheritThreadLocals= */ false);
      setContextClassLoader(loader);
      setPriority(NORM_PRIORITY);
      setDaemon(false);
    }
  }
}
