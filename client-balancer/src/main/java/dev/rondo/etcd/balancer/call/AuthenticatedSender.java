package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.TokenRefusal;
import dev.rondo.etcd.balancer.internal.TokenRenewals;
import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.balancer.login.TokenSource;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Sends the attempts of one unary call with a token. It waits for the token, and repeats an attempt
 * with a new one if the server refuses it. That is no retry in the sense of the rules: the endpoint
 * has not failed, and nothing was applied. If the token is {@linkplain SentToken kept}, the call is
 * retried as usual.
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
    if (renewals.wasNewTokenRefused()) {
      sender.recordTimeLeft();
    }
    SentToken sent = new SentToken(calls, token);
    sender.send(
        avoided,
        token,
        (response, failure) -> {
          if (failure == null || !TokenRefusal.isTokenRefused(failure.code())) {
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
    if (renewals.wasNewTokenRefused()) { // a reason to report if the time runs out
      sender.update(failures -> failures.withRetryAfter(refusal));
    }
    sender.announceRetry(refusal);
    send(avoided, callback);
  }

  /** Returns the failure of a call that has waited for a token until its deadline. */
  private AttemptFailure timedOut() {
    AttemptFailure login = calls.refusedLogin().orElse(null);
    if (login != null) {
      return login;
    }
    String late = "not logged in within " + DurationText.of(calls.settings().callersTimeout());
    AttemptFailure before = sender.failures().last();
    return renewals.wasNewTokenRefused()
            && before != null
            && TokenRefusal.isTokenRefused(before.code())
        ? AttemptFailure.withoutToken(before.code(), late + ": " + before.detail())
        : AttemptFailure.withoutToken(Code.DEADLINE_EXCEEDED, calls.withReason(late, null));
  }

  /** Ends the wait for a token, if there is one. */
  void cancel() {
    Future<?> token = pendingToken;
    if (token != null) {
      token.cancel(false);
    }
  }
}
