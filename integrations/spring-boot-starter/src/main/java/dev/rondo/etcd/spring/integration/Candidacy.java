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
 * One run of an {@link EtcdLeaderInitiator}, from a start to the next stop. It runs a {@link
 * Campaign}, and creates a {@link LeaderTerm} each time the candidate is elected.
 */
final class Candidacy {
  /**
   * Limits the wait for the remaining callbacks after a callback has called {@code System.exit}.
   * They may be waiting for the thread that made that call, which never returns.
   */
  private static final Duration REVOCATION_TIMEOUT = Duration.ofSeconds(2);

  private final Candidate candidate;
  private final ApplicationEventPublisher events;
  private final Object source; // the source of the published events
  private final ThreadFactory threads;
  private final CompletableFuture<Campaign> campaign = new CompletableFuture<>();
  private volatile boolean isStopped;
  private volatile @Nullable LeaderTerm term; // the latest term, which may have ended

  Candidacy(
      Candidate candidate, ApplicationEventPublisher events, Object source, ThreadFactory threads) {
    this.candidate = candidate;
    this.events = events;
    this.source = source;
    this.threads = threads;
  }

  /**
   * Returns a factory whose threads have the current thread's group and context class loader,
   * regardless of which thread later starts a candidacy.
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

  /**
   * Stops campaigning. The returned future completes when the current term has been revoked and the
   * candidate has left the election.
   */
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

  /**
   * Runs one term. The campaign interrupts the current thread when the leadership ends. The
   * callbacks run on a separate thread, because that interrupt must reach only {@code onGranted},
   * and not the other callbacks.
   */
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

  /**
   * Runs the remaining callbacks on a new thread, because the original callback thread has called
   * {@code System.exit} and never returns.
   */
  private void revokeAfterExit(CandidateCallbacks callbacks) {
    CompletableFuture.runAsync(callbacks::revoke, task -> threads.newThread(task).start())
        .completeOnTimeout(null, REVOCATION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    callbacks.stopEndpoints();
  }

  /**
   * Thrown to make the campaign back off after {@code onGranted} or an {@code OnGrantedEvent}
   * listener has failed. It has no stack trace, because the original exception has already been
   * logged.
   */
  private static final class FailedGrantException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    FailedGrantException() {
      super("a callback has thrown an exception; see the earlier warning", null, false, false);
    }
  }

  /**
   * A non-daemon thread. Like the thread of Spring's own leader initiator, it keeps the JVM alive
   * in an application that has no server.
   */
  private static final class CandidateThread extends Thread {
    @SuppressWarnings("ThreadPriorityCheck") // sets the default priority
    CandidateThread(Runnable task, @Nullable ThreadGroup group, @Nullable ClassLoader loader) {
      super(group, task, "rondo-candidate", 0, /* inheritThreadLocals= */ false);
      setContextClassLoader(loader);
      setPriority(NORM_PRIORITY);
      setDaemon(false);
    }
  }
}
