package dev.rondo.etcd.spring.integration;

import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Leadership;
import dev.rondo.etcd.kv.KvClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.Context;

/**
 * One period in which a candidate is the leader, from its election until its leadership ends. An
 * {@link EtcdLeaderInitiator} passes the term as the {@link Context} to its candidate and in its
 * events. Thread-safe.
 *
 * <pre>{@code
 * @EventListener
 * void granted(OnGrantedEvent event) {
 *   if (event.getContext() instanceof LeaderTerm term) {
 *     term.kv().put("last-term", Long.toString(term.token()));
 *   }
 * }
 * }</pre>
 *
 * <p>A term that has ended never becomes active again. If the candidate is re-elected, it gets a
 * new {@code LeaderTerm}, so leftover work from an earlier term cannot use the new term's fencing
 * token.
 */
public final class LeaderTerm implements Context {
  private final Leadership leadership;
  private final String role;
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private final Object lock = new Object();
  private @Nullable Thread working; // the thread that is in serve(); guarded by lock

  LeaderTerm(Leadership leadership, String role) {
    this.leadership = leadership;
    this.role = role;
  }

  /**
   * Returns whether this term is still active, without calling etcd. See {@link HeldLock#isHeld}
   * for the limits of this check.
   */
  @Override
  public boolean isLeader() {
    return !end.isDone() && leadership.isHeld();
  }

  /**
   * Ends this term, without blocking. The candidate then campaigns again, behind the candidates
   * that are already waiting.
   */
  @Override
  public void yield() {
    synchronized (lock) {
      if (end.complete(null) && working != null) {
        working.interrupt();
      }
    }
  }

  @Override
  public String getRole() {
    return role;
  }

  /**
   * Returns this term's fencing token, a number that is larger than the tokens of all earlier terms
   * for this role. Send it with requests to other systems, so that they can reject requests from a
   * former leader.
   */
  public long token() {
    return leadership.token();
  }

  /**
   * Returns a client whose writes etcd rejects as soon as another candidate can become the leader;
   * see {@link HeldLock#kv}. If the term has ended because the candidate yielded or the initiator
   * was stopped, the client still works during {@link Candidate#onRevoked}.
   */
  public KvClient kv() {
    return leadership.kv();
  }

  /**
   * Calls {@code onGranted}, and returns when that call has returned and this term has ended. The
   * thread's interrupt flag may be set afterwards.
   */
  void serve(Candidate candidate) throws InterruptedException {
    synchronized (lock) {
      working = Thread.currentThread();
      if (end.isDone()) {
        working.interrupt();
      }
    }
    try {
      candidate.onGranted(this);
      end.join();
    } catch (InterruptedException e) {
      // An interrupt is the normal way for a blocking onGranted to end. Report it only if it has
      // suppressed exceptions, which mean that the candidate's cleanup has failed.
      if (e.getSuppressed().length > 0) {
        throw e;
      }
    } finally {
      synchronized (lock) {
        working = null;
        end.complete(null);
      }
    }
  }

  /** Waits for the end of this term, or for an interrupt. */
  void awaitEnd() {
    try {
      end.get();
    } catch (InterruptedException | ExecutionException e) {
      // The campaign interrupts this thread to end the term, and the caller then calls yield().
    }
  }

  @Override
  public String toString() {
    return "LeaderTerm[role=" + role + ", token=" + token() + ", isLeader=" + isLeader() + "]";
  }
}
