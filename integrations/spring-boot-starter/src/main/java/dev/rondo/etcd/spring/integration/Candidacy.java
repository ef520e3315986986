package dev.rondo.etcd.spring.integration;

import dev.rondo.etcd.coordination.Campaign;
import dev.rondo.etcd.coordination.Election;
import dev.rondo.etcd.coordination.Leadership;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.integration.leader.Candidate;

/**
 * The {@link Campaign} from a start of an initiator to its stop, with a term for each leadership.
 */
final class Candidacy {
  /**
   * Limits callbacks after {@code System.exit}, which may wait for the thread that has called it.
   */
  private static final Duration REVOCATION_TIMEOUT = Duration.ofSeconds(2);

  private final Candidate candidate;
  private final ApplicationEventPublisher events;
  private final Object source; // of the events
  private final ThreadFactory threads;
  private final CompletableFuture<Campaign> campaign = new CompletableFuture<>();
  private volatile boolean isStopped;
  private volatile @Nullable LeaderTerm term; // the last one

  Candidacy(
      Candidate candidate, ApplicationEventPublisher events, Object source, ThreadFactory threads) {
    this.candidate = candidate;
    this.events = events;
    this.source = source;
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
            candidate.getId(), this::lead, task -> threads.newThread(task).start()));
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
    LeaderTerm next = new LeaderTerm(leadership, candidate.getRole());
    term = next;
    if (isStopped || !next.isLeader()) {
      next.yield();
      return;
    }
    var callbacks = new CandidateCallbacks(candidate, events, source, next);
    var isGranted = new CompletableFuture<Boolean>();
    Thread thread = threads.newThread(() -> isGranted.complete(callbacks.serve()));
    thread.start();
    next.awaitEnd();
    if (!leadership.stopAndJoin(thread, next::yield)) {
      revokeAfterExit(callbacks);
    } else if (!isGranted.getNow(true) && !isStopped && leadership.isHeld()) {
      throw new FailedGrantException();
    }
  }

  /** The callbacks' own thread never returns from {@code System.exit}. */
  private void revokeAfterExit(CandidateCallbacks callbacks) {
    CompletableFuture.runAsync(callbacks::revoke, task -> threads.newThread(task).start())
        .completeOnTimeout(null, REVOCATION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    callbacks.stopEndpoints();
  }

  /**
   * Makes the campaign back off. It has no stack trace, because the cause is already in the log.
   */
  private static final class FailedGrantException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    FailedGrantException() {
      super("a callback has thrown an exception; see the earlier warning", null, false, false);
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
