package dev.rondo.etcd.spring.integration;

import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.Election;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationEventPublisherAware;
import org.springframework.context.SmartLifecycle;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;

/**
 * Runs a leader election in etcd for a Spring Integration {@link Candidate}. The candidate's role
 * is the name of the {@link Election}. The initiator starts without waiting for etcd. Until it is
 * stopped, it campaigns again after each term (one period as the leader) and after each failure.
 * Thread-safe.
 *
 * <pre>{@code
 * @Bean
 * EtcdLeaderInitiator reportsLeader(Etcd etcd) {
 *   var candidate = new DefaultCandidate(UUID.randomUUID().toString(), "reports");
 *   return new EtcdLeaderInitiator(etcd.coordination(), candidate);
 * }
 * }</pre>
 *
 * <p>For each {@link LeaderTerm}, one thread publishes an {@code OnGrantedEvent}, calls {@code
 * onGranted}, waits for the term to end, calls {@code onRevoked}, and publishes an {@code
 * OnRevokedEvent}. Only then does the candidate resign. {@code onGranted} may block, in which case
 * its thread is interrupted when the term ends. If {@code onGranted} or an event listener throws an
 * exception, the term ends. If a callback calls {@code System.exit}, another thread runs the
 * remaining callbacks when the term ends, and the initiator waits up to two seconds for them.
 *
 * <p>There can briefly be two leaders. For example, if somebody else revokes the leader's lease,
 * the next candidate may be elected before the former leader notices. If work must never overlap,
 * write through {@link LeaderTerm#kv}, and pass the fencing token from {@link LeaderTerm#token} to
 * other systems.
 */
public final class EtcdLeaderInitiator implements SmartLifecycle, ApplicationEventPublisherAware {
  private final Election election;
  private final Candidate candidate;
  private final ThreadFactory threads = Candidacy.threads();
  private volatile ApplicationEventPublisher events = event -> {};
  private volatile boolean isAutoStartup = true;
  private volatile int phase = Integer.MAX_VALUE - 1000;
  private volatile @Nullable Candidacy candidacy; // from the latest start; written under this

  /**
   * Creates an initiator that uses the TTL (time to live) of {@code coordination}, which is 10
   * seconds by default.
   */
  public EtcdLeaderInitiator(CoordinationClient coordination, Candidate candidate) {
    this(coordination, candidate, coordination.ttl());
  }

  /**
   * Creates an initiator with the given TTL (time to live).
   *
   * @param coordination supplies the namespace and the call settings. If it has its own session,
   *     that session is not used.
   * @param candidate the candidate, whose ID is the value that {@link Election#leader} returns
   *     while it is the leader
   * @param ttl how long other candidates have to wait after the leader has crashed; at least one
   *     second
   */
  public EtcdLeaderInitiator(CoordinationClient coordination, Candidate candidate, Duration ttl) {
    Objects.requireNonNull(candidate.getId(), "the id of the candidate");
    this.election = coordination.withTtl(ttl).election(candidate.getRole());
    this.candidate = candidate;
  }

  /** Returns the current term, or empty if this candidate is not the leader. */
  public Optional<LeaderTerm> term() {
    return Optional.ofNullable(candidacy).flatMap(Candidacy::term);
  }

  /**
   * Returns a {@link Context} that always refers to the current term. Unlike a {@link LeaderTerm},
   * you can keep it across terms.
   */
  public Context getContext() {
    return new Context() {
      @Override
      public boolean isLeader() {
        return term().isPresent();
      }

      @Override
      public void yield() {
        term().ifPresent(LeaderTerm::yield);
      }

      @Override
      public String getRole() {
        return candidate.getRole();
      }
    };
  }

  @Override
  public synchronized void start() {
    if (!isRunning()) {
      var next = new Candidacy(candidate, events, this, threads);
      CompletableFuture<Void> previous = withdraw(); // its callbacks may still be running
      candidacy = next;
      var unused = previous.thenRun(() -> next.start(election));
    }
  }

  /**
   * Leaves the election, and waits until the current term's callbacks have finished and the
   * candidate has resigned. If you call this method from a candidate callback or an event listener
   * on the thread of any initiator, it returns without waiting.
   *
   * <p>The wait has no timeout, and an interrupt does not end it. If a callback is still running
   * after one TTL, the client logs a warning and continues to wait; see {@link
   * dev.rondo.etcd.coordination.Leadership#stopAndJoin}.
   */
  @Override
  public void stop() {
    CompletableFuture<Void> ended = withdraw();
    if (!Candidacy.isOnCandidateThread()) {
      ended.join();
    }
  }

  /**
   * Leaves the election like {@link #stop()}, but runs {@code callback} when done instead of
   * blocking. This lets Spring apply its shutdown timeout.
   */
  @Override
  public void stop(Runnable callback) {
    CompletableFuture<Void> ended = withdraw();
    if (Candidacy.isOnCandidateThread()) {
      callback.run(); // a listener is closing the context, and must not wait for itself
    } else {
      var unused = ended.thenRun(callback);
    }
  }

  private synchronized CompletableFuture<Void> withdraw() {
    Candidacy last = candidacy;
    return last == null ? CompletableFuture.completedFuture(null) : last.stop();
  }

  @Override
  public boolean isRunning() {
    Candidacy last = candidacy;
    return last != null && last.isRunning();
  }

  @Override
  public boolean isAutoStartup() {
    return isAutoStartup;
  }

  /** Sets whether the application context starts this bean automatically. The default is true. */
  public void setAutoStartup(boolean isAutoStartup) {
    this.isAutoStartup = isAutoStartup;
  }

  @Override
  public int getPhase() {
    return phase;
  }

  /**
   * Sets the lifecycle phase. The default is {@code Integer.MAX_VALUE - 1000}, as for Spring's own
   * leader initiator.
   */
  public void setPhase(int phase) {
    this.phase = phase;
  }

  @Override
  public void setApplicationEventPublisher(ApplicationEventPublisher events) {
    this.events = events;
  }

  @Override
  public String toString() {
    return "EtcdLeaderInitiator[role=%s, isRunning=%s]".formatted(candidate.getRole(), isRunning());
  }
}
