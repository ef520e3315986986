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
 * The time from one grant of the leadership to its revocation. It is the {@link Context} that an
 * {@link EtcdLeaderInitiator} passes to its candidate and its events. A term that has ended stays
 * so, and work that is left over from it cannot borrow the token of a later one. Safe for use by
 * many threads.
 */
public final class LeaderTerm implements Context {
  private final Leadership leadership;
  private final String role;
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private final Object lock = new Object();
  private @Nullable Thread working; // while it is in serve; guarded by lock

  LeaderTerm(Leadership leadership, String role) {
    this.leadership = leadership;
    this.role = role;
  }

  /** Returns whether this term goes on, without a call to etcd; see {@link HeldLock#isHeld}. */
  @Override
  public boolean isLeader() {
    return !end.isDone() && leadership.isHeld();
  }

  /** Ends this term without blocking. The candidate stands again, behind those who are waiting. */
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

  /** Returns the fencing token, which is larger than those of all earlier terms of this role. */
  public long token() {
    return leadership.token();
  }

  /**
   * Returns a client whose writes fail once another candidate can lead; see {@link HeldLock#kv}.
   * After a yield or a stop, it still works in {@link Candidate#onRevoked}.
   */
  public KvClient kv() {
    return leadership.kv();
  }

  /**
   * Calls {@code onGranted}, and returns when both that call and this term have ended. The thread
   * may be left interrupted.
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
      // This is how a candidate that blocks ends its work, but its cleanup may have failed.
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
      // The campaign wants the term to end, and the caller yields.
    }
  }

  @Override
  public String toString() {
    return "LeaderTerm[role=" + role + ", token=" + token() + ", isLeader=" + isLeader() + "]";
  }
}
