package dev.rondo.etcd.kv.transact.run;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.ResultLostException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Timer;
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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code transact}: runs the code and commits its writes, until there is no conflict.
 */
public final class TransactCall<T extends @Nullable Object> {
  private final TransactScope scope;
  private final Calls calls;
  private final Function<Transaction, T> code;
  private final TransactSteps steps;
  private volatile boolean mayBeApplied; // from before a commit until its conflict

  /** Creates a call, whose timeout begins now. */
  public TransactCall(TransactScope scope, Function<Transaction, T> code) {
    this.scope = scope;
    this.calls = scope.calls();
    this.code = Objects.requireNonNull(code, "code");
    this.steps = new TransactSteps(calls);
  }

  /** Makes the call on this thread. */
  public TransactResult<T> run() {
    return run(calls.begin(TransactSteps.OPERATION));
  }

  private TransactResult<T> run(Runnable onEnd) {
    try {
      return runUntilCommitted();
    } finally {
      onEnd.run();
    }
  }

  /** Makes the call on the application's executor. Ending the future cancels the call. */
  public <R extends @Nullable Object> CompletableFuture<R> start(
      Function<TransactResult<T>, R> result) {
    Runnable onEnd;
    try {
      onEnd = calls.begin(TransactSteps.OPERATION);
    } catch (EtcdException closed) {
      return CompletableFuture.failedFuture(closed);
    }
    CompletableFuture<R> future = new CompletableFuture<>();
    steps.endWith(future);
    failAtDeadline(future);
    calls
        .executor()
        .execute(
            () -> {
              try {
                future.complete(result.apply(run(onEnd)));
              } catch (Throwable e) {
                future.completeExceptionally(e);
              }
            });
    return future;
  }

  /**
   * Ends the wait for code that blocks. A commit in flight reports its own outcome, and a later one
   * finds the deadline expired.
   */
  private void failAtDeadline(CompletableFuture<?> future) {
    Runnable timeOut =
        () -> {
          if (!mayBeApplied) {
            calls.executor().execute(() -> future.completeExceptionally(steps.timedOut()));
          }
        };
    // Without a scheduler the connection is closed, which fails the first read or the commit.
    Timer.unlessDone(future, steps.nanosLeft(), calls.scheduler(), timeOut);
  }

  private TransactResult<T> runUntilCommitted() {
    List<Bytes> likelyKeys = List.of();
    for (boolean isFirst = true; ; isFirst = false) {
      steps.requireActive();
      TransactionRun run = new TransactionRun(scope, steps, /* mayUseCache= */ isFirst);
      Optional<TransactResult<T>> result =
          run.execute(code, likelyKeys).flatMap(read -> finish(run, read));
      if (result.isPresent()) {
        return result.get();
      }
      if (!run.usesCache()) { // an outdated cache is no sign of contention
        steps.backOff();
      }
      likelyKeys = run.singleKeysRead();
    }
  }

  /** Returns the result of the call; empty after a conflict. */
  private Optional<TransactResult<T>> finish(TransactionRun run, TransactResult<T> read) {
    steps.requireActive();
    if (run.isReadOnly()) {
      return Optional.of(read);
    }
    TxnRequest request = run.commitRequest();
    requireWithinLimit(request);
    mayBeApplied = true;
    Optional<Revision> committed = commit(request);
    mayBeApplied = committed.isPresent();
    return committed.map(revision -> new TransactResult<>(read.value(), revision));
  }

  private void requireWithinLimit(TxnRequest request) {
    if (Math.max(request.getCompareCount(), request.getSuccessCount()) > scope.commitLimit()) {
      String detail =
          "the commit needs %s comparisons and %s writes, and maxTxnOps leaves room for %s of each."
              + " Read or write fewer keys, or raise it together with etcd's --max-txn-ops";
      throw TransactSteps.notApplied(
          Code.TOO_MANY_OPS,
          detail.formatted(
              request.getCompareCount(), request.getSuccessCount(), scope.commitLimit()));
    }
  }

  private Optional<Revision> commit(TxnRequest request) {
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
    }
  }
}
