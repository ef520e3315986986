package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Schedules the retries of one unary call. Retries are made in rounds: each round tries every
 * endpoint at most once without a delay, and a backoff separates the rounds. Not thread-safe,
 * because only one attempt uses it at a time.
 */
final class RetrySequence<R> {
  private final GrpcCalls calls;
  private final Rpc<?, R> rpc;
  private final AttemptSender<?, R> sender;
  private final BiConsumer<Set<MemberKey>, AttemptCallback<R>> attempt;
  private Set<MemberKey> visited = Set.of();
  private final Backoff backoff;
  private boolean isFirstRound = true;

  /**
   * Creates the retry state for a call whose first attempt has failed.
   *
   * @param attempt makes one attempt, avoiding the given members if possible
   */
  RetrySequence(
      GrpcCalls calls,
      Rpc<?, R> rpc,
      AttemptSender<?, R> sender,
      BiConsumer<Set<MemberKey>, AttemptCallback<R>> attempt) {
    this.calls = calls;
    this.rpc = rpc;
    this.sender = sender;
    this.attempt = attempt;
    this.backoff = RetryRules.newBackoff(calls.scheduler());
  }

  boolean mayRetry(AttemptFailure failure) {
    sender.failed(failure); // record before checking for a close; see UnaryCall.connectionClosed
    return sender.mayContinue()
        && (calls.pinned() == null || wasUnprocessedByMember(failure))
        && (calls.settings().isWaitForReady() || !calls.context().reachability().isOutage())
        && RetryRules.mayRetry(failure, sender.attempts(), rpc, calls.settings());
  }

  /**
   * Returns whether the attempt was routed to a member, but that member has certainly not processed
   * the request.
   */
  private static boolean wasUnprocessedByMember(AttemptFailure failure) {
    return failure.isUnprocessed() && failure.member() != null;
  }

  /** Returns how long to wait after this failure. */
  Duration backoff(AttemptFailure failure) {
    sender.update(failures -> failures.withRetryAfter(failure));
    CallContext context = calls.context();
    MemberKey member = failure.member();
    if (member != null) {
      Set<MemberKey> round = new HashSet<>(visited);
      boolean isNew = round.add(member); // false if the picker had no untried member
      visited = round;
      context
          .events()
          .accept(new ConnectionEvent.Rotated(rpc.operation(), member.endpoint(), failure.code()));
      if (isNew && context.reachability().isConnectedToMemberOtherThan(visited)) {
        return Duration.ZERO;
      }
    }
    visited = Set.of();
    isFirstRound = false;
    Duration left = Duration.ofNanos(Math.max(0, sender.nanosLeft()));
    return Durations.min(backoff.next(), left);
  }

  /**
   * Starts the next attempt. After the first round, each attempt must first wait for the
   * connection's {@link RetryBudget}.
   */
  CompletableFuture<R> nextAttempt() {
    return isFirstRound
        ? startAttempt()
        : calls.context().budget().acquire(sender.nanosLeft()).thenCompose(none -> startAttempt());
  }

  private CompletableFuture<R> startAttempt() {
    AttemptFailure before = Objects.requireNonNull(sender.failures().last());
    sender.recordTimeLeft();
    if (sender.isGivenUp()) {
      return CompletableFuture.failedFuture(before);
    }
    sender.announceRetry(before);
    CompletableFuture<R> answer = new CompletableFuture<>();
    attempt.accept(
        visited,
        (response, failure) -> {
          if (failure == null) {
            answer.complete(response);
          } else {
            answer.completeExceptionally(failure);
          }
        });
    return answer;
  }
}
