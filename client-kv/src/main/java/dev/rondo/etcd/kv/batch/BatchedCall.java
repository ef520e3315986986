package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.api.ResultLostException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.FailureCodes;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.balancer.internal.observed.ObservedCall;
import dev.rondo.etcd.kv.write.Guards;
import dev.rondo.etcd.kv.write.WriteSender;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The future of a call that may be sent in a batch. Its {@link Batch} ends it exactly once, even if
 * the caller has done so before.
 */
final class BatchedCall<T> extends OperationFuture<T> {
  private final KeyRequest<T> request;
  private final Guards guards;
  private final SharedDeadline deadline;
  private final Runnable onEnd;
  private final ObservedCall parent;
  private volatile @Nullable Batch batch; // the last one that may have sent it
  private volatile boolean mayHaveBeenApplied; // by an earlier batch

  /**
   * Starts the timeout of a call.
   *
   * @param onEnd what {@link Calls#begin} has returned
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

  /** Returns calls with the time that this one has left. */
  Calls calls() {
    return deadline.calls();
  }

  /** Becomes a part of {@code sending}, unless this call is over. Then it ends, and is not sent. */
  boolean join(Batch sending) {
    if (!isDone() && deadline.nanosLeft() > 0) {
      Batch before = batch;
      batch = sending;
      if (!isDone()) { // or the caller may have been told that nothing was sent
        return true;
      }
      batch = before;
    }
    String detail =
        "the timeout of "
            + DurationText.of(calls().settings().callersTimeout())
            + " expired while the call waited for a batch";
    fail(
        EtcdException.of(
            Code.DEADLINE_EXCEEDED, WriteOutcome.NOT_APPLIED, operation(), detail, null));
    return false;
  }

  /**
   * Notes that this idempotent write is sent again, and no failure may say that it is unapplied.
   */
  void mayHaveBeenApplied() {
    mayHaveBeenApplied = true;
  }

  /** Sends this call as itself. */
  CompletableFuture<T> sendAlone() {
    return request.alone().apply(new WriteSender(calls(), guards));
  }

  /** Ends this call with its part of the response to its batch. */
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
    try {
      end(result, failure instanceof EtcdException known ? overall(known) : failure);
    } finally {
      onEnd.run();
    }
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

  /** Returns the failure of a batch as that of this call. Callers must not share an exception. */
  EtcdException own(EtcdException shared) {
    if (shared instanceof ResultLostException lost) {
      return new ResultLostException(
          operation(),
          lost.revision(),
          true,
          "the response to its batch could not be reconstructed",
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
