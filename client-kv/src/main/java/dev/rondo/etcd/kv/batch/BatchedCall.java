package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.api.ResultLostException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Advice;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.FailureCodes;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import dev.rondo.etcd.kv.write.Guards;
import dev.rondo.etcd.kv.write.WriteSender;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A call that may be sent in a batch, and at the same time the future that its caller receives. Its
 * {@link Batch} calls {@link #finish} exactly once, even if the caller has already cancelled the
 * future.
 */
final class BatchedCall<T> extends OperationFuture<T> {
  private final KeyRequest<T> request;
  private final Guards guards;
  private final SharedDeadline deadline;
  private final Runnable onEnd;
  private final ObservedCall parent;
  private volatile @Nullable Batch batch; // the last batch that may have sent this call
  private volatile boolean mayHaveBeenApplied; // by an earlier batch
  private volatile boolean hasSucceeded;

  /**
   * Creates a call, and starts its timeout.
   *
   * @param onEnd the result of {@link Calls#begin}; runs when this call is finished
   */
  BatchedCall(WriteSender sender, KeyRequest<T> request, Runnable onEnd) {
    super(
        sender.calls().settings().callersOperation(request.operation()),
        WriteOutcome.NOT_APPLIED,
        sender.calls().scheduler(),
        sender.calls().completion());
    this.request = request;
    this.guards = sender.guards();
    this.deadline = new SharedDeadline(sender.calls().followUp(), operation());
    this.onEnd = onEnd;
    this.parent = sender.calls().parent();
  }

  KeyRequest<T> request() {
    return request;
  }

  /** Returns the call as observers see it. */
  ObservedCall parent() {
    return parent;
  }

  Guards guards() {
    return guards;
  }

  /** Returns a {@link Calls} whose timeout is the time that this call has left. */
  Calls calls() {
    return deadline.calls();
  }

  /**
   * Adds this call to the batch {@code sending}. If the call has been cancelled or has timed out,
   * finishes it instead and returns false, and the call must not be sent.
   */
  boolean join(Batch sending) {
    if (!isDone() && deadline.nanosLeft() > 0) {
      Batch before = batch;
      batch = sending;
      if (!isDone()) { // recheck: a caller who just cancelled may have been told "not sent"
        return true;
      }
      batch = before;
    }
    String detail =
        "the timeout of "
            + DurationText.of(calls().settings().callersTimeout())
            + " expired while the call waited for a batch. "
            + Advice.TIMEOUT;
    fail(
        EtcdException.of(
            Code.DEADLINE_EXCEEDED, WriteOutcome.NOT_APPLIED, operation(), detail, null));
    return false;
  }

  /**
   * Records that an earlier batch may have applied this idempotent write. The write is sent again,
   * but any later failure must report an unknown outcome instead of {@code NOT_APPLIED}.
   */
  void mayHaveBeenApplied() {
    mayHaveBeenApplied = true;
  }

  /** Sends this call as a normal request, without a batch. */
  CompletableFuture<T> sendAlone() {
    return request.alone().apply(new WriteSender(calls(), guards));
  }

  /** Completes this call with its part of the batch's response. */
  void succeed(TxnResponse response, int index) {
    T result;
    try {
      result = request.inBatch().apply(response, index);
    } catch (RuntimeException | Error e) {
      fail(e);
      return;
    }
    finish(result, null);
  }

  void fail(Throwable failure) {
    finish(null, failure);
  }

  void finish(@Nullable T result, @Nullable Throwable failure) {
    hasSucceeded = failure == null;
    try {
      end(result, failure instanceof EtcdException known ? overall(known) : failure);
    } finally {
      onEnd.run();
    }
  }

  /** Returns whether etcd has sent a result, even if the future has not completed yet. */
  boolean hasSucceeded() {
    return hasSucceeded;
  }

  @Override
  protected void stopWork() {
    Batch sending = batch;
    if (sending != null) {
      sending.callAbandoned();
    }
  }

  @Override
  protected EtcdException abandonment(Code code, String detail, Throwable cause) {
    Batch sending = batch;
    return sending == null
        ? super.abandonment(code, detail, cause)
        : overall(own(sending.abandonment(code, detail, cause)));
  }

  private EtcdException overall(EtcdException last) {
    if (!mayHaveBeenApplied || last.outcome() == WriteOutcome.UNKNOWN) {
      return last;
    }
    return FailureCodes.withUnknownOutcome(last, operation(), "");
  }

  /**
   * Returns a copy of the batch's exception for this call, with this call's operation name. Each
   * caller must get its own exception object.
   */
  EtcdException own(EtcdException shared) {
    if (shared instanceof ResultLostException lost) {
      return new ResultLostException(
          operation(),
          lost.revision(),
          true,
          "the client sent the call as part of a batch, and could not reconstruct the response",
          lost);
    }
    var call = EtcdException.Call.of(operation(), shared);
    EtcdException own =
        shared instanceof MisconfigurationException
            ? new MisconfigurationException(shared.code(), call, shared.reason(), shared.getCause())
            : EtcdException.of(
                shared.code(), shared.outcome(), call, shared.reason(), shared.getCause());
    Stream.of(shared.getSuppressed()).forEach(own::addSuppressed);
    return own;
  }

  @Override
  public long nanosLeft() {
    return deadline.nanosLeft();
  }
}
