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
 * Has a {@link Candidate} stand in the {@link Election} that its role names, for as long as this
 * bean runs. It starts without waiting for etcd, and stands again after each term and each failure.
 * Safe for use by many threads.
 *
 * <p>For each {@link LeaderTerm}, one thread publishes an {@code OnGrantedEvent}, calls {@code
 * onGranted}, waits for the end of the term, calls {@code onRevoked}, publishes an {@code
 * OnRevokedEvent}, and only then resigns. If {@code onGranted} blocks, the end of the term
 * interrupts it. If it or a listener throws, the term ends. If a callback calls {@code
 * System.exit}, another thread makes the remaining calls when the term ends, and gets two seconds
 * for them.
 *
 * <p>If somebody else revokes the leader's lease, the next candidate may lead before this one knows
 * of its loss. So write through {@link LeaderTerm#kv}, and pass {@link LeaderTerm#token} to other
 * systems.
 */
public final class EtcdLeaderInitiator implements SmartLifecycle, ApplicationEventPublisherAware {
  private final Election election;
  private final Candidate candidate;
  private final ThreadFactory threads = Candidacy.threads();
  private volatile ApplicationEventPublisher events = event -> {};
  private volatile boolean isAutoStartup = true;
  private volatile int phase = Integer.MAX_VALUE - 1000;
  private volatile @Nullable Candidacy candidacy; // of the last start; written under this

  /** Creates an initiator with the time to live of {@code coordination}: 10 seconds by default. */
  public EtcdLeaderInitiator(CoordinationClient coordination, Candidate candidate) {
    this(coordination, candidate, coordination.ttl());
  }

  /**
   * Creates an initiator.
   *
   * @param coordination has the namespace and the call settings; its session is not used
   * @param candidate its id is the value that {@link Election#leader} returns
   * @param ttl how long others wait for a leader that has crashed; at least one second
   */
  public EtcdLeaderInitiator(CoordinationClient coordination, Candidate candidate, Duration ttl) {
    Objects.requireNonNull(candidate.getId(), "the id of the candidate");
    this.election = coordination.withTtl(ttl).election(candidate.getRole());
    this.candidate = candidate;
  }

  /** Returns the current term; empty unless the candidate leads. */
  public Optional<LeaderTerm> term() {
    return Optional.ofNullable(candidacy).flatMap(Candidacy::term);
  }

  /** Returns a context that always refers to the current term, and so may be kept. */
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
      CompletableFuture<Void> previous = withdraw(); // its callbacks may still run
      candidacy = next;
      var unused = previous.thenRun(() -> next.start(election));
    }
  }

  /**
   * Leaves the election, and waits until the term has been revoked and the candidate has resigned.
   * Called by a candidate or a listener on the thread of an initiator, it does not wait. It treats
   * callbacks that do not return as {@link dev.rondo.etcd.coordination.Leadership#stopAndJoin}
   * does.
   */
  @Override
  public void stop() {
    CompletableFuture<Void> ended = withdraw();
    if (!Candidacy.isOnCandidateThread()) {
      ended.join();
    }
  }

  /** Does the same as {@link #stop()} without blocking, so that Spring can limit the wait. */
  @Override
  public void stop(Runnable callback) {
    CompletableFuture<Void> ended = withdraw();
    if (Candidacy.isOnCandidateThread()) {
      callback.run(); // a listener closes the application, and Spring would wait for its own thread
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

  /** Sets whether the application context starts this bean, as it does by default. */
  public void setAutoStartup(boolean isAutoStartup) {
    this.isAutoStartup = isAutoStartup;
  }

  @Override
  public int getPhase() {
    return phase;
  }

  /**
   * Sets the phase. The default is that of Spring's initiator, {@code Integer.MAX_VALUE - 1000}.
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
