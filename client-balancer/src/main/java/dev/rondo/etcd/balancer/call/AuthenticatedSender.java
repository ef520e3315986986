package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.credentials.TokenSource;
import dev.rondo.etcd.balancer.internal.Advice;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.TokenRejection;
import dev.rondo.etcd.balancer.internal.TokenRenewals;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Adds authentication to the attempts of one unary call. This class waits until a token is
 * available, and resends the request with a new token if the server rejects the token.
 *
 * <p>Resending with a new token bypasses {@link RetryRules}, because the endpoint has not failed
 * and nothing was applied. If {@link SentToken} decides to keep the rejected token instead, the
 * attempt fails and the call is retried in the normal way.
 */
final class AuthenticatedSender<R> {
  private final GrpcCalls calls;
  private final TokenSource tokens;
  private final AttemptSender<?, R> sender;
  private final TokenRenewals renewals = new TokenRenewals(); // used by one attempt at a time
  private volatile @Nullable Future<?> pendingToken;

  AuthenticatedSender(GrpcCalls calls, TokenSource tokens, AttemptSender<?, R> sender) {
    this.calls = calls;
    this.tokens = tokens;
    this.sender = sender;
  }

  void send(Set<MemberKey> avoided, AttemptCallback<R> callback) {
    Token token = tokens.current();
    if (token != null) {
      sendWith(token, avoided, callback);
      return;
    }
    CompletableFuture<Token> next = tokens.next();
    calls
        .scheduler()
        .unlessDone(next, sender.nanosLeft(), () -> next.completeExceptionally(timedOut()));
    if (calls.scheduler().isClosed()) {
      next.cancel(false); // the connection was closed concurrently
    }
    pendingToken = next;
    var unused =
        next.whenComplete(
            (found, failure) -> {
              pendingToken = null;
              if (failure == null) {
                sendWith(found, avoided, callback);
              } else {
                callback.ended(
                    null,
                    failure instanceof AttemptFailure late
                        ? late
                        : AttemptFailure.ofLogin(
                            failure, "the call was cancelled while it waited for the login"));
              }
            });
    if (sender.isGivenUp()) {
      next.cancel(false);
    }
  }

  private void sendWith(Token token, Set<MemberKey> avoided, AttemptCallback<R> callback) {
    if (renewals.wasNewTokenRejected()) {
      sender.recordTimeLeft();
    }
    SentToken sent = new SentToken(calls, token);
    sender.send(
        avoided,
        token,
        (response, failure) -> {
          if (failure == null || !TokenRejection.isTokenRejected(failure.code())) {
            callback.ended(response, failure);
          } else if (sent.refused(failure.member(), failure.code(), /* backsOff= */ true)) {
            callback.ended(null, failure.asUnknownToken());
          } else {
            repeatWithNewToken(failure, avoided, callback);
          }
        });
  }

  private void repeatWithNewToken(
      AttemptFailure refusal, Set<MemberKey> avoided, AttemptCallback<R> callback) {
    if (!sender.mayContinue() || !renewals.tryAnother(refusal.code(), tokens.maxRenewals())) {
      callback.ended(null, refusal);
      return;
    }
    sender.ended(refusal, WriteOutcome.NOT_APPLIED);
    if (renewals.wasNewTokenRejected()) { // keep as the reason to report if the call times out
      sender.update(failures -> failures.withRetryAfter(refusal));
    }
    sender.announceRetry(refusal);
    send(avoided, callback);
  }

  /** Returns the failure of a call that has waited for a token until its deadline. */
  private AttemptFailure timedOut() {
    AttemptFailure login = calls.rejectedLogin().orElse(null);
    if (login != null) {
      return login;
    }
    String late = "not logged in within " + DurationText.of(calls.settings().callersTimeout());
    AttemptFailure before = sender.failures().last();
    return renewals.wasNewTokenRejected()
            && before != null
            && TokenRejection.isTokenRejected(before.code())
        ? AttemptFailure.withoutToken(before.code(), late + ": " + before.detail())
        : AttemptFailure.withoutToken(
            Code.DEADLINE_EXCEEDED, calls.withReasonOr(Advice.TIMEOUT, late, null));
  }

  /** Stops waiting for a token, if this call is waiting for one. */
  void cancel() {
    Future<?> token = pendingToken;
    if (token != null) {
      token.cancel(false);
    }
  }
}
