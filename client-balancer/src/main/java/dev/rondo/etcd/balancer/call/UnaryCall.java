package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.credentials.TokenSource;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Rpc;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs one unary call, and is also the future that the caller holds. If the caller cancels or
 * completes the future, the attempt in flight is cancelled.
 *
 * <p>A call goes through the methods of this class from top to bottom:
 *
 * <ol>
 *   <li>{@link #start} counts the call as in flight, or fails it if the connection is closing.
 *   <li>{@link #attempt} waits for a token if one is needed ({@link AuthenticatedSender}), and
 *       sends the request ({@link AttemptSender}) to the endpoint that the picker chooses.
 *   <li>{@link #ended} receives the response, or an {@link AttemptFailure}.
 *   <li>After a failure, {@link #retryOrEnd} lets a {@link RetrySequence} make further attempts, if
 *       the {@link RetryRules} allow them. The retry state is created only at this point, so a call
 *       that succeeds at its first attempt has no retry overhead.
 *   <li>{@link #lastAttemptEnded} converts the response, or uses {@link CallFailure} to build the
 *       exception.
 * </ol>
 */
final class UnaryCall<Q, R, T> extends OperationFuture<T> implements AttemptCallback<R> {
  private final GrpcCalls calls;
  private final Rpc<Q, R> rpc;
  private final Function<? super R, ? extends T> result;
  private final AttemptSender<Q, R> sender;
  private final @Nullable AuthenticatedSender<R> authenticated; // null if no token is needed

  UnaryCall(GrpcCalls calls, Rpc<Q, R> rpc, Q request, Function<? super R, ? extends T> result) {
    super(rpc.operation(), WriteOutcome.UNKNOWN, calls.scheduler(), calls.completion());
    this.calls = calls;
    this.rpc = rpc;
    this.result = result;
    this.sender = new AttemptSender<>(calls, rpc, request, this);
    TokenSource tokens = calls.tokens();
    this.authenticated = tokens == null ? null : new AuthenticatedSender<>(calls, tokens, sender);
  }

  void start() {
    InFlightCalls inFlight = calls.context().inFlight();
    if (delaysClose() ? inFlight.enter(calls.isFollowUp()) : !inFlight.isClosed()) {
      attempt(Set.of(), this);
    } else {
      end(null, InFlightCalls.closed(rpc.operation()));
    }
  }

  /**
   * Returns whether a graceful close waits for this call. It does not wait for a login, because a
   * login can outlast the calls that need it, and those calls are already counted.
   */
  private boolean delaysClose() {
    return rpc.kind() != Rpc.Idempotency.LOGIN;
  }

  private void attempt(Set<MemberKey> avoided, AttemptCallback<R> callback) {
    if (authenticated == null) {
      sender.send(avoided, null, callback);
    } else {
      authenticated.send(avoided, callback);
    }
  }

  /** Handles the end of the first attempt. */
  @Override
  public void ended(@Nullable R response, @Nullable AttemptFailure failure) {
    if (failure == null) {
      lastAttemptEnded(response, null);
    } else {
      retryOrEnd(failure);
    }
  }

  private void retryOrEnd(AttemptFailure first) {
    RetrySequence<R> retries = new RetrySequence<>(calls, rpc, sender, this::attempt);
    if (!retries.mayRetry(first) || !calls.context().inFlight().addRetrying(this)) {
      lastAttemptEnded(null, first);
      return;
    }
    CompletableFuture<R> rest =
        FailsafeRetry.retryAfter(
            first, calls.scheduler(), retries::mayRetry, retries::backoff, retries::nextAttempt);
    var unused =
        step(rest)
            .whenComplete(
                (response, failure) -> {
                  calls.context().inFlight().removeRetrying(this);
                  lastAttemptEnded(response, failure);
                });
  }

  private void lastAttemptEnded(@Nullable R response, @Nullable Throwable failure) {
    try {
      if (failure == null) {
        sender.succeeded(Objects.requireNonNull(response));
        end(result.apply(response), null);
      } else {
        end(null, failure instanceof AttemptFailure ended ? sender.report().of(ended) : failure);
      }
    } catch (EtcdException e) { // the result conversion has rejected the response
      end(null, sender.report().refused(e));
    } catch (Throwable e) {
      end(null, e);
    } finally {
      if (delaysClose()) {
        calls.context().inFlight().leave();
      }
    }
  }

  /**
   * Fails the call if it is waiting for its next attempt, because timers do not fire after the
   * close. If an attempt is in flight, the channel fails that attempt instead, and the attempt
   * determines the outcome.
   */
  void connectionClosed() {
    if (!sender.isInFlight()) {
      end(null, sender.report().closed());
    }
  }

  @Override
  protected void stopWork() {
    if (authenticated != null) {
      authenticated.cancel();
    }
    super.stopWork();
    sender.cancel(
        isCancelled() ? "the caller cancelled the call" : "the caller completed the future");
  }

  @Override
  protected EtcdException abandonment(Code code, String detail, Throwable cause) {
    if (code == Code.DEADLINE_EXCEEDED) {
      calls.context().channel().replaceStuck(calls.timeoutNanos());
    }
    WriteOutcome outcome =
        rpc.kind() == Rpc.Idempotency.READ ? WriteOutcome.NOT_APPLIED : sender.finalOutcome();
    return sender.report().abandoned(code, outcome, detail, cause);
  }

  @Override
  public boolean wasSent() {
    return sender.wasSent();
  }

  @Override
  public boolean mayBeRepeated() {
    return sender.failures().outcome() == WriteOutcome.UNKNOWN;
  }

  @Override
  public boolean cancelIfUnsent() {
    return sender.withdrawIfUnsent() && cancel(false);
  }

  @Override
  public long nanosLeft() {
    return sender.nanosLeft();
  }
}
