package dev.rondo.etcd.spring.integration;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.Election;
import dev.rondo.etcd.coordination.Leadership;
import dev.rondo.etcd.coordination.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that campaigns and leads, from a start of an initiator to its stop.
 *
 * <p>Each campaign has a session of its own, and ends by closing it. So the key of a candidate that
 * is stopped while it waits is gone before the application closes the client.
 */
final class Candidacy {
  private static final Logger log = LoggerFactory.getLogger(EtcdLeaderInitiator.class);

  private static final Duration LONGEST_CAMPAIGN = Duration.ofDays(365);
  private static final long MIN_PAUSE_MILLIS = 100;
  private static final long MAX_PAUSE_MILLIS = 5_000;

  private final CoordinationClient coordination;
  private final Duration ttl;
  private final CandidateCallbacks callbacks;
  private final String role;
  private final Thread thread = new CandidateThread(this::run);
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile boolean isStopped;
  private volatile Runnable endStep = () -> {}; // ends what the thread waits for
  private volatile @Nullable LeaderTerm term; // the last one
  private @Nullable Code lastFailure; // since the last term; used by the thread only

  Candidacy(CoordinationClient coordination, Duration ttl, CandidateCallbacks callbacks) {
    this.coordination = coordination;
    this.ttl = ttl;
    this.callbacks = callbacks;
    this.role = callbacks.candidate().getRole();
  }

  void start() {
    thread.start();
  }

  /** Returns a future that completes when the thread has revoked its term and left the election. */
  CompletableFuture<Void> stop() {
    isStopped = true;
    endStep.run();
    return ended;
  }

  boolean isRunning() {
    return !isStopped;
  }

  static boolean isOnCandidateThread() {
    return Thread.currentThread() instanceof CandidateThread;
  }

  Optional<LeaderTerm> term() {
    return Optional.ofNullable(term).filter(LeaderTerm::isLeader);
  }

  private void run() {
    try {
      long pause = MIN_PAUSE_MILLIS;
      while (!isStopped) {
        pause = campaign() ? MIN_PAUSE_MILLIS : Math.min(2 * pause, MAX_PAUSE_MILLIS);
        await(new CompletableFuture<>().completeOnTimeout(true, pause, MILLISECONDS));
      }
    } catch (CancellationException e) {
      // by stop()
    } finally {
      isStopped = true;
      ended.complete(null);
    }
  }

  /** Returns whether the candidate has served a term without a failure. */
  private boolean campaign() {
    try (Session session = await(coordination.async().session(ttl))) {
      return campaign(coordination.with(session).election(role));
    } catch (CompletionException e) {
      if (code(e) == Code.CLOSED) { // the client; in a campaign, it could also mean the session
        isStopped = true;
      }
      logFailure(e);
      return false;
    }
  }

  private boolean campaign(Election election) {
    try {
      return lead(await(election.campaignAsync(callbacks.candidate().getId(), LONGEST_CAMPAIGN)));
    } catch (CompletionException e) {
      logFailure(e);
      return false;
    }
  }

  private boolean lead(Leadership leadership) {
    LeaderTerm next = new LeaderTerm(leadership, role);
    leadership.onLoss(next::yield);
    onStop(next::yield);
    term = next;
    lastFailure = null;
    return next.isLeader() && callbacks.serve(next);
  }

  private <T> T await(CompletableFuture<T> step) {
    onStop(() -> step.cancel(true));
    return step.join();
  }

  /** The action may run twice. */
  private void onStop(Runnable action) {
    endStep = action;
    if (isStopped) {
      action.run();
    }
  }

  private void logFailure(CompletionException failure) {
    Code code = code(failure);
    if (code != lastFailure && code != Code.CLOSED) {
      log.warn("the campaign has failed; this process stands again", failure.getCause());
    }
    lastFailure = code;
  }

  private static Code code(CompletionException failure) {
    return failure.getCause() instanceof EtcdException known ? known.code() : Code.UNKNOWN;
  }

  /** Keeps an application without a server alive, as the thread of Spring's initiator does. */
  private static final class CandidateThread extends Thread {
    CandidateThread(Runnable task) {
      super(task, "rondo-candidate");
      setDaemon(false);
    }
  }
}
