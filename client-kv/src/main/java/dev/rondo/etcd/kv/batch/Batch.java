package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Advice;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MalformedResponse;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import dev.rondo.etcd.kv.write.WriteSender;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends several calls of the same {@link BatchKind} as one transaction, and completes each call
 * with its own result or failure. A batch of only one call is sent as a normal request. If etcd
 * rejects the transaction, the calls are sent again individually. Thread-safe.
 *
 * <p>The transaction is not nested, and is an ordinary transaction in every way: retries, guards
 * and exactly-once slots work as they do for any other. It uses the deadline of the most recent
 * call.
 */
final class Batch {
  private final BatchKind kind;
  private final BatchLimits limits;
  private final Rpc<TxnRequest, TxnResponse> readRpc;
  private final Runnable onEnd;
  private volatile List<BatchedCall<?>> calls;
  private volatile @Nullable SpaceCheck spaceCheck; // only for a batch of several deletes
  private volatile @Nullable CompletableFuture<?> sent; // null until the request is sent

  /**
   * Creates a batch.
   *
   * @param onEnd runs once, when the calls have completed or have been sent individually
   */
  Batch(BatchKind kind, BatchLimits limits, List<BatchedCall<?>> calls, Runnable onEnd) {
    this(kind, limits, calls, Rpcs.Kv.READ_TXN, onEnd);
  }

  /** Creates a batch that uses {@code readRpc} if its calls are gets. */
  Batch(
      BatchKind kind,
      BatchLimits limits,
      List<BatchedCall<?>> calls,
      Rpc<TxnRequest, TxnResponse> readRpc,
      Runnable onEnd) {
    this.readRpc = readRpc;
    this.kind = kind;
    this.limits = limits;
    this.calls = calls;
    this.onEnd = onEnd;
  }

  /** Sends the calls. */
  void start() {
    if (calls.size() > 1 && kind.isDelete()) {
      Calls connection = sharedCalls();
      SpaceCheck check = SpaceCheck.of(connection);
      spaceCheck = check;
      check.run(connection, this::spaceChecked);
    } else if (calls.size() > 1 && kind.isRead() && !calls.get(0).calls().areReadTxnsSafe()) {
      sendIndividually();
      onEnd.run();
    } else {
      send();
    }
  }

  private void spaceChecked(@Nullable Throwable failure) {
    if (failure == null) {
      send();
    } else {
      failed(failure);
      onEnd.run();
    }
  }

  /**
   * Returns the call with the latest deadline. That is not always the last call in the list,
   * because a thread can be paused between creating a call and adding it to the queue.
   */
  private BatchedCall<?> latestDeadlineCall() {
    return Collections.max(calls, Comparator.comparingLong(BatchedCall::nanosLeft));
  }

  /**
   * Returns the {@code Calls} through which to send a request for the whole batch. It has the
   * latest deadline, and reports each attempt to the observers of every call in the batch.
   */
  private Calls sharedCalls() {
    Set<ObservedCall> observed = new LinkedHashSet<>();
    for (BatchedCall<?> call : calls) {
      if (call.parent().isOpen()) {
        observed.add(call.parent());
      }
    }
    return latestDeadlineCall().calls().stepsOf(ObservedCall.sharedBy(observed));
  }

  private void send() {
    List<BatchedCall<?>> joined = new ArrayList<>(calls.size());
    for (BatchedCall<?> call : calls) {
      if (call.join(this)) {
        joined.add(call);
      }
    }
    calls = joined;
    switch (joined.size()) {
      case 0 -> onEnd.run();
      case 1 -> sendAlone(joined.get(0));
      default -> await(this::sendTransaction, this::ended);
    }
  }

  private <T> void sendAlone(BatchedCall<T> call) {
    await(call::sendAlone, call::finish);
  }

  private CompletableFuture<TxnResponse> sendTransaction() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    List<Compare> conditions = new ArrayList<>();
    for (BatchedCall<?> call : calls) {
      txn.addSuccess(call.request().op());
      conditions.addAll(call.request().conditions());
    }
    if (kind.isRead()) {
      return sharedCalls().call(readRpc, txn.build(), Function.identity());
    }
    return new WriteSender(sharedCalls(), calls.get(0).guards().and(conditions))
        .send(calls.get(0).operation(), txn.build(), Function.identity());
  }

  private <R> void await(
      Supplier<CompletableFuture<R>> send, BiConsumer<@Nullable R, @Nullable Throwable> next) {
    CompletableFuture<R> response;
    try {
      response = send.get();
    } catch (RuntimeException | Error e) { // must not propagate: this may be another call's thread
      response = CompletableFuture.failedFuture(e);
    }
    sent = response;
    var unused =
        response.whenComplete(
            (result, failure) -> {
              try {
                next.accept(result, failure);
              } finally {
                onEnd.run();
              }
            });
    if (!response.isDone() && calls.stream().anyMatch(BatchedCall::isDone)) {
      callAbandoned(); // a caller gave up before there was a request to cancel
    }
  }

  private void ended(@Nullable TxnResponse response, @Nullable Throwable failure) {
    SpaceCheck check = spaceCheck;
    if (check != null) {
      check.deletesEnded(failure == null);
    } else if (kind.isRead() && failure instanceof EtcdException known) {
      limits.getsFailed(known.code());
    }
    if (failure instanceof CancellationException) {
      String detail = "another call in the same batch was cancelled";
      EtcdException withdrawn = abandonment(Code.CANCELLED, detail, failure);
      if (isUnapplied(withdrawn)) {
        sendIndividually();
      } else {
        failAll(withdrawn);
      }
    } else if (failure != null) {
      failed(failure);
    } else {
      succeeded(Objects.requireNonNull(response));
    }
  }

  private void succeeded(TxnResponse response) {
    if (kind.isRead()) {
      limits.read(response);
    }
    if (response.getResponsesCount() < calls.size()) {
      failAll(
          MalformedResponse.exception("txn", "etcd's response lacks the result of a batched call"));
      return;
    }
    int index = 0;
    for (BatchedCall<?> call : calls) {
      call.succeed(response, index++);
    }
  }

  private void failed(Throwable failure) {
    if (!(failure instanceof EtcdException known)) {
      calls.forEach(call -> call.fail(failure));
    } else if (isRejection(known) && (isUnapplied(known) || kind.isIdempotent())) {
      if (!isUnapplied(known)) {
        calls.forEach(BatchedCall::mayHaveBeenApplied);
      }
      limits.refused(known.code(), kind, calls.stream().map(BatchedCall::request).toList());
      sendIndividually();
    } else {
      failAll(isUnapplied(known) ? known : withGeneralCode(known));
    }
  }

  /**
   * Replaces an error code that may apply to only one call in the batch with a general code. If
   * etcd rejects an exactly-once batch and the client then cannot overwrite the slot to rule out
   * duplicates, the outcome is unknown, but the exception still has the code of the rejection. That
   * code would mislead the other callers.
   */
  private EtcdException withGeneralCode(EtcdException unknown) {
    if (!isRejection(unknown) || unknown.code().outcome() == WriteOutcome.UNKNOWN) {
      return unknown;
    }
    Code code = latestDeadlineCall().nanosLeft() <= 0 ? Code.DEADLINE_EXCEEDED : Code.UNAVAILABLE;
    return mayBeApplied(
        code,
        "the client could not determine whether etcd applied the batch with this write",
        unknown);
  }

  private static EtcdException mayBeApplied(Code code, String detail, Throwable cause) {
    String reason = Advice.UnknownOutcome.EXACTLY_ONCE_WRITE.addTo(detail, code);
    return EtcdException.of(code, WriteOutcome.UNKNOWN, "txn", reason, cause);
  }

  /**
   * Returns whether a failure may have been caused by one particular call or by combining the
   * calls, so that sending them individually may help.
   */
  private boolean isRejection(EtcdException failure) {
    if (kind.isRead() && readRpc.has(Rpc.Trait.BATCH_OF_GETS) && failure.code().isTransient()) {
      return latestDeadlineCall().nanosLeft() > 0; // RetryRules has left time for separate gets
    }
    Code.Category category = failure.code().category();
    return category != Code.Category.RETRY_LATER && category != Code.Category.CANCELLED;
  }

  private static boolean isUnapplied(EtcdException failure) {
    return failure.outcome() == WriteOutcome.NOT_APPLIED;
  }

  private void sendIndividually() {
    for (BatchedCall<?> call : calls) {
      new Batch(kind, limits, List.of(call), () -> {}).send();
    }
  }

  private void failAll(EtcdException failure) {
    calls.forEach(call -> call.fail(call.own(failure)));
  }

  /**
   * Called when a caller stops waiting. Cancels the batch's request if no caller is waiting any
   * more. If a batch of writes has not left this process yet, one such caller is enough to cancel
   * it, because the abandoned write must not be sent later. The other calls are then sent
   * individually.
   */
  void callAbandoned() {
    CompletableFuture<?> request = sent;
    if (request != null && calls.stream().allMatch(BatchedCall::isDone)) {
      request.cancel(false);
    } else if (!kind.isRead() && request instanceof Blocking.Awaited call) {
      call.cancelIfUnsent();
    }
  }

  /** Returns the exception for a caller that has stopped waiting. */
  EtcdException abandonment(Code code, String detail, Throwable cause) {
    CompletableFuture<?> request = sent;
    if (request != null && request.isCancelled()) {
      return Blocking.abandoned(request, code, detail, cause);
    }
    return kind.isRead()
        ? EtcdException.of(code, WriteOutcome.NOT_APPLIED, "get", detail, cause)
        : mayBeApplied(code, detail, cause);
  }
}
