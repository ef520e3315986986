package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.coordination.Election.LeaderTask;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process's participation in a leader election, running in the background. A campaign runs your
 * task each time the process becomes the leader, until you close the campaign. Start one with
 * {@link Election#startCampaign(String, LeaderTask)}. Thread-safe.
 *
 * <pre>{@code
 * Election election = coordination.election("locks/cleanup");
 * try (Campaign campaign = election.startCampaign("10.0.0.7:8080", leadership -> {
 *   leadership.kv().put("cleanup-owner", "10.0.0.7:8080");
 *   Thread.sleep(Long.MAX_VALUE); // remains the leader until it is interrupted
 * })) {
 *   serve();
 * } // interrupts the task, waits for it to end, and resigns
 * }</pre>
 *
 * <p>The process rejoins the election after a lost leadership, a failed request or an etcd outage,
 * and also after the task has returned or thrown. Before it rejoins, it backs off for 0.1 seconds,
 * or for up to 5 seconds after repeated failures. Exceptions from the task are logged as warnings.
 * A failed attempt to become the leader is logged too, unless the previous attempt failed with the
 * same error code.
 *
 * <p>A campaign also stops when the connection is closed, or when it would wait for the leadership
 * after {@link CoordinationClient#drainLocks}. In two more cases, it stops and logs a warning: when
 * other code interrupts the campaign's thread, and when a session that you passed to {@link
 * CoordinationClient#with(Session)} has ended.
 */
public final class Campaign implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Election.class);

  private final Recipes recipes;
  private final String name;
  private final String value;
  private final LeaderTask<?> task;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /**
   * The thread that runs the campaign. If the campaign is closed before it starts, this is the
   * closing thread instead, which keeps {@link #run} from starting.
   */
  private final AtomicReference<@Nullable Thread> owner = new AtomicReference<>();

  private volatile boolean isStopped;
  private volatile CompletableFuture<?> step = new CompletableFuture<>(); // close() cancels it
  private volatile @Nullable Leadership leadership; // the most recent one; may have ended

  // Used by the campaign's thread only.
  private final ElectionBackoff backoff;
  private @Nullable Code lastFailure; // reset when this process becomes the leader

  Campaign(Recipes recipes, String name, String value, LeaderTask<?> task) {
    this.recipes = recipes;
    this.name = name;
    this.value = value;
    this.task = task;
    this.backoff = new ElectionBackoff(recipes.scheduler());
  }

  /**
   * Returns the current leadership, or empty if this process is not the leader. Sends no request to
   * etcd. Do not close the leadership: the campaign resigns when the task ends.
   */
  public Optional<Leadership> leadership() {
    return Optional.ofNullable(leadership).filter(Leadership::isHeld);
  }

  /**
   * Returns whether this campaign is still active, as the leader or as a waiting candidate. Returns
   * false once the campaign has been closed or has stopped by itself.
   */
  public boolean isRunning() {
    return !isStopped;
  }

  /**
   * Withdraws this process from the election. If the process is the leader, this method interrupts
   * the task, waits for the task to end, and only then resigns. It then waits for etcd to confirm
   * the resignation, for at most the call timeout, or for two seconds while no endpoint is
   * reachable.
   *
   * <p>You can call this method more than once, and later calls wait in the same way as the first.
   * If the task itself calls this method, the call returns without waiting.
   *
   * <p>If the task is still running after one TTL (time to live), the client logs a warning with
   * the task's stack trace, and this method continues to wait.
   *
   * <p>If the calling thread was interrupted before the call, this method waits for at most one
   * TTL. If the thread is interrupted during the wait, the method returns within half a second. In
   * both cases, the interrupt flag stays set, and the campaign continues to close in the
   * background, as it does after {@link #closeWithin}.
   *
   * <p>If the task calls {@code System.exit}, its thread blocks while the shutdown hooks run, so
   * the task can neither end nor clean up. If you then close the campaign, for example in a
   * shutdown hook, the leadership is treated as {@linkplain HeldLock#onLoss lost}, and this method
   * waits up to two seconds for the {@code onLoss} listeners.
   */
  @Override
  public void close() {
    recipes.scheduler().closeWait().await(this::startClose, Contender.MAX_TIMEOUT, ttl());
  }

  /**
   * Closes the campaign like {@link #close}, but waits for at most {@code timeout}. If the task is
   * still running after that time, this process remains the leader until the task ends or the
   * connection is closed.
   *
   * <p>This method is not an overload of {@code close}, because that would make the method
   * reference in {@code executor.submit(campaign::close)} ambiguous.
   *
   * @return true if the campaign has ended, and false if it is still closing
   */
  public boolean closeWithin(Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    recipes.scheduler().closeWait().await(this::startClose, timeout, timeout);
    return ended.isDone();
  }

  /**
   * Starts closing, and returns the future to wait for. On the campaign's own thread, that future
   * is already complete, because the task cannot wait for its own end.
   */
  private CompletableFuture<Void> startClose() {
    CompletableFuture<Void> closed = closeAsync();
    return isOwnThread() ? CompletableFuture.completedFuture(null) : closed;
  }

  private boolean isOwnThread() {
    return Thread.currentThread().equals(owner.get());
  }

  private Duration ttl() {
    Session given = recipes.sessions().given();
    return given == null ? recipes.sessions().ttl() : given.ttl();
  }

  /**
   * Closes the campaign like {@link #close}, but without blocking. The future never fails. It
   * normally completes on the campaign's thread. If the task has called {@code System.exit}, which
   * blocks that thread, the future completes on one of the client's own threads instead.
   */
  public CompletableFuture<Void> closeAsync() {
    isStopped = true;
    step.cancel(true);
    if (owner.compareAndSet(null, Thread.currentThread())) {
      ended.complete(null);
    }
    return (isOwnThread() ? ended : recipes.scheduler().closeWait().track(ended)).copy();
  }

  void run() {
    if (!owner.compareAndSet(null, Thread.currentThread())) {
      return;
    }
    try {
      while (!isStopped) {
        runTerm();
        await(backoff.pause());
      }
    } catch (CancellationException e) {
      // The campaign was closed, which cancels the current step.
    } catch (InterruptedException e) {
      if (!isStopped) {
        reportEnd(
            Code.CANCELLED,
            "the campaign's thread was interrupted. Start a new campaign to rejoin,"
                + " and use close() to stop one");
      }
      Thread.currentThread().interrupt();
    } finally {
      isStopped = true;
      ended.complete(null);
    }
  }

  /**
   * Runs one term: joins the queue, leads, and resigns. Unless the application has supplied a
   * session, the term has its own session. Closing that session removes the candidate's key even if
   * the put of the key is still in flight.
   */
  private void runTerm() throws InterruptedException {
    Session given = recipes.sessions().given();
    try (Session own = given == null ? await(openSession()) : null) {
      Recipes inSession = own == null ? recipes : recipes.with(recipes.sessions().with(own));
      serve(await(new Election(inSession, name).campaignInTasks(value)));
    } catch (CompletionException e) {
      failed(Objects.requireNonNull(e.getCause()));
    }
  }

  private CompletableFuture<Session> openSession() {
    return new AsyncCoordinationClient(recipes, recipes.sessions().leases())
        .with(settings -> settings.executor(recipes.tasks()))
        .session(recipes.sessions().ttl());
  }

  private void serve(Leadership won) throws InterruptedException {
    long start = recipes.scheduler().nanoTime();
    lastFailure = null;
    leadership = won;
    CompletableFuture<Void> term = begin(new CompletableFuture<>());
    try {
      Election.Loss loss =
          Election.<Exception>runTask(won, task::run, term, () -> endAfterExit(won));
      Election.warnIfFailed(loss, isStopped);
      if (loss != null && !isStopped) {
        won.logLoss();
      }
      backoff.reset();
    } catch (InterruptedException e) {
      if (!FailureLog.isOnlyStop(e)) {
        FailureLog.warn(
            log,
            "the leader's task has failed after an interrupt; the campaign stops. Find out what"
                + " interrupted the task's thread, and start a new campaign",
            e);
      }
      throw e;
    } catch (Exception | Error e) {
      FailureLog.warn(log, Election.TASK_FAILED, e);
      backoff.led(recipes.scheduler().since(start));
    } finally {
      resign(won);
    }
  }

  /**
   * Gives up the leadership. If the term has its own session, this waits only for the session to
   * close and not also for the key's deletion, because revoking the lease deletes the key anyway.
   */
  private void resign(Leadership won) {
    if (recipes.sessions().given() == null) {
      won.awaitLossListeners();
      var unused = won.closeAsync();
      won.key().session().close();
    } else {
      won.resign();
    }
  }

  /**
   * Resigns and ends the campaign on behalf of the campaign's thread, which has called {@code
   * System.exit} and will never return.
   */
  private void endAfterExit(Leadership won) {
    isStopped = true;
    CompletableFuture<Void> released = won.abandon();
    resign(won);
    if (recipes.sessions().given() != null) { // otherwise closing the session has deleted the key
      recipes.scheduler().closeWait().await(released, Contender.MAX_TIMEOUT);
    }
    ended.complete(null);
  }

  private void failed(Throwable failure) {
    Code code = failure instanceof EtcdException known ? known.code() : Code.UNKNOWN;
    Session given = recipes.sessions().given();
    if (recipes.scheduler().isClosed() || recipes.heldLocks().isDraining()) {
      isStopped = true;
    } else if (given != null && !given.isAlive()) {
      reportEnd(
          Code.LEASE_NOT_FOUND,
          "the campaign's session has ended. Start a new campaign; without with(session),"
              + " it opens its own sessions as needed");
      isStopped = true;
    } else if (code != lastFailure && code != Code.CLOSED) {
      FailureLog.warn(log, Election.CAMPAIGN_FAILED, failure);
    }
    lastFailure = code;
  }

  private void reportEnd(Code code, String reason) {
    recipes.reportUnhandledEnd(
        "campaign",
        code,
        "this process is no longer a candidate in election " + name + ": " + reason);
  }

  private <T> T await(CompletableFuture<T> next) throws InterruptedException {
    try {
      return recipes.scheduler().get(begin(next));
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause());
    } catch (InterruptedException e) {
      if (next.cancel(true) || next.isCompletedExceptionally()) {
        throw e;
      }
      // The step completed just as the interrupt arrived. Return its result so that the caller can
      // close it, and leave the interrupt for the next step to handle.
      Thread.currentThread().interrupt();
      return next.join();
    }
  }

  private <T> CompletableFuture<T> begin(CompletableFuture<T> next) {
    step = next;
    if (isStopped) {
      next.cancel(true);
    }
    return next;
  }

  @Override
  public String toString() {
    return "Campaign[election=%s, isRunning=%s, isLeader=%s]"
        .formatted(name, isRunning(), leadership().isPresent());
  }
}
