package dev.rondo.etcd.kv.transact.run;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.ResultLostException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.kv.transact.TransactResult;
import dev.rondo.etcd.kv.transact.Transaction;
import dev.rondo.etcd.kv.write.WriteSender;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code transact}. It runs the application's function and tries to commit the writes,
 * and repeats both after each conflict until the timeout expires. Each attempt is a {@link
 * TransactionRun}.
 */
public final class TransactCall<T extends @Nullable Object> {
  /**
   * The call whose function is running on this thread, used to detect nested calls. The outer
   * function may wait for a nested call, so the nested call must not be queued behind the outer
   * one.
   */
  private static final ThreadLocal<TransactCall<?>> RUNNING = new ThreadLocal<>();

  private final TransactScope scope;
  private final Calls calls;
  private final Function<Transaction, T> code;
  private final TransactSteps steps;
  private final CommitTurns turns;
  private final boolean isNested; // started by the function of another transact call
  private final boolean isInOuterTurn; // an outer call has a turn; waiting for it would block both
  private volatile boolean mayBeApplied; // set before a commit, cleared if it conflicts
  private volatile CommitTurns.@Nullable Turn turn; // null until a run wants to commit
  private @Nullable List<Bytes> likelyKeys; // read by the previous run; one thread at a time

  /** Creates a call, and starts its timeout. */
  private TransactCall(TransactScope scope, Function<Transaction, T> code) {
    this.scope = scope;
    this.calls = scope.calls();
    this.code = Objects.requireNonNull(code, "code");
    this.steps = new TransactSteps(calls);
    this.turns = CommitTurns.of(calls);
    TransactCall<?> outer = RUNNING.get();
    this.isNested = outer != null;
    this.isInOuterTurn = outer != null && outer.isInTurn();
  }

  /** Runs a transaction on the calling thread. */
  public static <T extends @Nullable Object> TransactResult<T> run(
      TransactScope scope, Function<Transaction, T> code) {
    return scope
        .calls()
        .observeBlocking(
            TransactSteps.OPERATION, calls -> new TransactCall<>(scope.with(calls), code).run());
  }

  private TransactResult<T> run() {
    Runnable onEnd = calls.begin(TransactSteps.OPERATION);
    try {
      Optional<TransactResult<T>> result = runUntilCommitted();
      while (result.isEmpty()) {
        steps.awaitTurn(turnBegun());
        result = runUntilCommitted();
      }
      return result.get();
    } finally {
      endTurn();
      onEnd.run();
    }
  }

  private CompletableFuture<Boolean> turnBegun() {
    return Objects.requireNonNull(turn).begun();
  }

  private void endTurn() {
    CommitTurns.Turn own = turn;
    if (own != null) {
      turns.end(own);
    }
  }

  /**
   * Runs a transaction on the application's executor. Cancelling or completing the returned future
   * cancels the transaction.
   */
  public static <T extends @Nullable Object, R extends @Nullable Object> CompletableFuture<R> start(
      TransactScope scope, Function<Transaction, T> code, Function<TransactResult<T>, R> result) {
    return scope
        .calls()
        .observe(
            TransactSteps.OPERATION,
            calls -> new TransactCall<>(scope.with(calls), code).start(result));
  }

  private <R extends @Nullable Object> CompletableFuture<R> start(
      Function<TransactResult<T>, R> result) {
    Runnable onEnd;
    try {
      onEnd = calls.begin(TransactSteps.OPERATION);
    } catch (EtcdException closed) {
      return CompletableFuture.failedFuture(closed);
    }
    OperationFuture<R> future =
        steps.startFuture(calls.parent().inContext(calls.executor()), this::failAtDeadline);
    RunQueue.RunExecutors executors =
        isNested
            ? new RunQueue.RunExecutors(calls.executor(), calls.executor())
            : RunQueue.of(calls).executorsFor(calls);
    steps.queued(true);
    executors.first().execute(new AsyncRuns<>(future, result, executors.inTurn(), onEnd));
    return future;
  }

  /**
   * The task of an asynchronous call. It runs the transaction until the call is finished or has to
   * wait for its commit turn. In the second case, it releases the thread and is submitted again
   * when the turn begins.
   */
  private final class AsyncRuns<R extends @Nullable Object> implements Runnable {
    private final OperationFuture<R> future;
    private final Function<TransactResult<T>, R> result;
    private final Executor inTurn;
    private final Runnable onEnd;

    AsyncRuns(
        OperationFuture<R> future,
        Function<TransactResult<T>, R> result,
        Executor inTurn,
        Runnable onEnd) {
      this.future = future;
      this.result = result;
      this.inTurn = inTurn;
      this.onEnd = onEnd;
    }

    @Override
    public void run() {
      calls.parent().runInContext(this::runOrWait);
    }

    private void runOrWait() {
      try {
        steps.requireTimeToRun();
        steps.queued(false);
        Optional<TransactResult<T>> committed = runUntilCommitted();
        if (committed.isPresent()) {
          R value = result.apply(committed.get());
          end(value, null);
        } else { // wait for the turn, or until the future is cancelled or times out
          var unused =
              CompletableFuture.anyOf(turnBegun(), future)
                  .whenComplete((first, failure) -> inTurn.execute(this));
        }
      } catch (Throwable e) {
        end(null, e);
      }
    }

    private void end(@Nullable R value, @Nullable Throwable failure) {
      endTurn();
      future.end(value, failure); // callbacks run in a separate task, outside RunQueue's limit
      onEnd.run();
    }
  }

  /**
   * Fails the future at the deadline, so that the caller does not keep waiting for a function that
   * blocks. If a commit is in flight, this method does nothing, because the commit reports its own
   * outcome. No commit can be sent afterwards, because each commit first checks the deadline.
   */
  private void failAtDeadline(OperationFuture<?> future) {
    if (!mayBeApplied) {
      future.abort(steps::timedOut);
    }
  }

  /**
   * Runs the function and commits, and repeats after conflicts. Returns the result, or empty if the
   * call must first wait for its commit turn.
   */
  private Optional<TransactResult<T>> runUntilCommitted() {
    CommitTurns.Turn awaited = turn;
    CommittedKeys inherited = awaited == null ? null : awaited.inherited();
    while (true) {
      List<Bytes> previous = likelyKeys;
      if (previous == null) {
        steps.requireActive();
      } else {
        steps.requireTimeToRun();
      }
      TransactionRun run = new TransactionRun(scope, steps, /* mayUseCache= */ previous == null);
      if (inherited != null && previous != null) {
        run.startFrom(inherited, previous);
        inherited = null; // outdated if the function has to run again
      }
      Optional<TransactResult<T>> read =
          run.execute(this::runCode, previous == null ? List.of() : previous);
      likelyKeys = run.singleKeysRead();
      if (read.isPresent()) {
        steps.requireActive();
        if (run.isReadOnly()) {
          return read;
        }
        TxnRequest request = run.commitRequest();
        requireWithinLimit(request);
        if (!hasTurn(run)) {
          steps.conflicted();
          return Optional.empty();
        }
        long asked = turns.asked();
        Optional<Revision> committed = commit(request);
        if (committed.isPresent()) {
          CommitTurns.Turn own = turn;
          if (own != null) {
            turns.end(own, run.committedAt(committed.get()), asked);
          }
          return Optional.of(new TransactResult<>(read.get().value(), committed.get()));
        }
      }
      steps.conflicted();
      if (!run.usesCache()) { // an outdated cache does not indicate contention
        steps.backOff();
      }
    }
  }

  private T runCode(Transaction tx) {
    TransactCall<?> before = RUNNING.get();
    RUNNING.set(this);
    try {
      return code.apply(tx);
    } finally {
      if (before == null) {
        RUNNING.remove();
      } else {
        RUNNING.set(before);
      }
    }
  }

  private boolean isInTurn() {
    CommitTurns.Turn own = turn;
    return isInOuterTurn || (own != null && own.isRunning());
  }

  /**
   * Returns whether this call may commit now. A call requests a turn only once, and keeps that turn
   * while it retries after conflicts with other connections.
   */
  private boolean hasTurn(TransactionRun run) {
    if (isInOuterTurn) {
      return true;
    }
    if (turn == null) {
      turn = turns.ask(run.footprint());
    }
    return turnBegun().isDone();
  }

  private void requireWithinLimit(TxnRequest request) {
    if (Math.max(request.getCompareCount(), request.getSuccessCount()) > scope.commitLimit()) {
      String detail =
          "the commit needs %s comparisons and %s writes, but maxTxnOps leaves room for only %s of"
              + " each. Read or write fewer keys, or raise both maxTxnOps and etcd's"
              + " --max-txn-ops";
      throw TransactSteps.notApplied(
          Code.TOO_MANY_OPS,
          detail.formatted(
              request.getCompareCount(), request.getSuccessCount(), scope.commitLimit()));
    }
  }

  /** Sends the commit, and returns its revision; empty if there was a conflict. */
  private Optional<Revision> commit(TxnRequest request) {
    steps.requireTimeToCommit();
    mayBeApplied = true;
    Optional<Revision> committed = send(request);
    mayBeApplied = committed.isPresent();
    return committed;
  }

  private Optional<Revision> send(TxnRequest request) {
    try {
      TxnResponse response =
          steps.await(
              step ->
                  new WriteSender(step, scope.guards())
                      .send(TransactSteps.OPERATION, request, Function.identity()));
      return response.getSucceeded()
          ? Optional.of(Wire.revision(response.getHeader().getRevision()))
          : Optional.empty();
    } catch (ResultLostException e) {
      return e.succeeded() ? Optional.of(e.revision()) : Optional.empty();
    } catch (EtcdException e) {
      if (e.outcome() == WriteOutcome.NOT_APPLIED && RevisionReader.isRevisionGone(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
