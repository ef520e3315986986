package dev.rondo.etcd.cluster.internal;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberChanges;
import dev.rondo.etcd.balancer.internal.MemberRoute;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberListRequest;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Promotes one learner without triggering an etcd bug: a follower forwards a promotion to the
 * leader without the user's identity. If authentication is enabled, the leader rejects it, and the
 * follower repeats it without a pause for several seconds. On the affected versions, the promotion
 * is therefore sent to the leader. If that is impossible and authentication is known to be enabled,
 * the promotion is not sent at all.
 *
 * <p>This class does not ask etcd whether authentication is enabled. That request goes through the
 * Raft log, and members that still run 3.4 during an upgrade cannot apply it.
 */
public final class MemberPromotion<T> {
  private static final String OPERATION = Rpcs.Cluster.PROMOTE.operation();

  /** Matches the affected versions: all of 3.4, 3.5 before 3.5.28, and 3.6 before 3.6.6. */
  private static final Pattern FORWARDS_WITHOUT_USER =
      Pattern.compile("3\\.(4\\.\\d+|5\\.(1?\\d|2[0-7])|6\\.[0-5])(\\D.*)?");

  /** The longest wait for each step before the promotion, such as connecting to the leader. */
  private static final Duration MAX_STEP_TIME = Duration.ofSeconds(5);

  private static final Duration ELECTION_POLL = Duration.ofMillis(200);

  private final Calls calls;
  private final SharedDeadline deadline;
  private final Function<Calls, CompletableFuture<T>> send;

  private MemberPromotion(Calls calls, Function<Calls, CompletableFuture<T>> send) {
    this.calls = calls;
    this.deadline = new SharedDeadline(calls, OPERATION);
    this.send = send;
  }

  /**
   * Sends {@code request}, which promotes a learner. Fails with {@code FAILED_PRECONDITION} if only
   * the leader may receive the request, and the client cannot reach the leader.
   */
  public static <Q, R, T> CompletableFuture<T> call(
      Calls calls, Rpc<Q, R> rpc, Q request, Function<R, T> result) {
    Function<Calls, CompletableFuture<T>> send =
        target -> MemberChanges.call(target, rpc, request, result);
    return calls.hasCredentials()
        ? calls.observe(OPERATION, steps -> new MemberPromotion<>(steps, send).start())
        : send.apply(calls);
  }

  /** Starts the steps, which may complete on either connection's threads. */
  private CompletableFuture<T> start() {
    OperationFuture<T> promotion =
        new OperationFuture<>(
            OPERATION, WriteOutcome.UNKNOWN, calls.scheduler(), calls.completion());
    var unused = promotion.step(attempt(null)).whenComplete(promotion::end);
    return promotion;
  }

  /**
   * Sends the promotion to a member that may receive it.
   *
   * @param earlier why an earlier attempt has not reached the leader; null at the first attempt
   */
  private CompletableFuture<T> attempt(@Nullable EtcdException earlier) {
    return Operations.chain(
        OPERATION,
        status(calls),
        (status, failure) -> {
          if (earlier != null // the version is known to be affected
              && failure instanceof EtcdException known
              && known.code().category() == Code.Category.RETRY_LATER) {
            return attemptLater(earlier);
          }
          return status != null
                  && FORWARDS_WITHOUT_USER.matcher(status.getVersion()).matches()
                  && calls.isAuthEnabled().orElse(true)
              ? sendToLeader(status)
              : send.apply(deadline.calls());
        });
  }

  /** Starts again after an election, unless the time is up. Nothing has been sent so far. */
  private CompletableFuture<T> attemptLater(EtcdException otherwise) {
    if (!calls.settings().isWaitForReady() || deadline.nanosLeft() < 2 * ELECTION_POLL.toNanos()) {
      throw otherwise;
    }
    var pause = calls.scheduler().pause(ELECTION_POLL);
    return Operations.thenCall(OPERATION, pause, over -> attempt(otherwise));
  }

  private CompletableFuture<T> sendToLeader(StatusResponse status) {
    long leader = status.getLeader();
    if (leader == 0) {
      return attemptLater(
          notSent(Code.NO_LEADER, "the cluster has no leader. Try again after the election", null));
    }
    if (calls.memberWithId(leader).isPresent()) {
      return send.apply(deadline.calls().at(MemberId.of(leader)));
    }
    return Operations.thenCall(
        OPERATION,
        step(calls)
            .call(
                Rpcs.Cluster.LOCAL_LIST,
                MemberListRequest.getDefaultInstance(),
                MemberListResponse::getMembersList),
        members ->
            status.getHeader().getMemberId() == leader && !hasSeveralVoters(members)
                ? send.apply(deadline.calls()) // a proxy hides the only voter's ID
                : sendToAdvertisedUrl(status));
  }

  private static boolean hasSeveralVoters(List<Member> members) {
    return members.stream().filter(member -> !member.getIsLearner()).count() > 1;
  }

  private CompletableFuture<T> sendToAdvertisedUrl(StatusResponse status) {
    CompletableFuture<MemberRoute> route =
        step(calls).reach(MemberId.of(status.getLeader()), MemberRoute.Preference.FIRST, OPERATION);
    CompletableFuture<T> promotion =
        Operations.chain(
            OPERATION,
            route,
            (leader, failure) ->
                leader == null
                    ? leaderIsUnreachable(status, failure)
                    : send.apply(leader.calls().with(deadline.calls().settings())));
    var unused =
        promotion
            .handle((result, failure) -> true)
            .thenAcceptBoth(route, (over, leader) -> leader.close());
    return promotion;
  }

  /** Starts again if the leader has changed, and otherwise fails with advice. */
  private CompletableFuture<T> leaderIsUnreachable(
      StatusResponse before, @Nullable Throwable cause) {
    return Operations.chain(
        OPERATION,
        status(calls),
        (now, failure) -> {
          if (failure instanceof EtcdException known && known.code() == Code.CLOSED) {
            throw known;
          }
          if (now == null || now.getLeader() != before.getLeader()) {
            return attemptLater(
                notSent(Code.NOT_LEADER, "the leader may have changed. Try again", cause));
          }
          // A client with a password has no token either while it logs in again.
          if (calls.isAuthEnabled().isEmpty() && !calls.hasAcceptedPassword()) {
            return send.apply(deadline.calls()); // works if authentication is disabled
          }
          throw notSent(
              Code.FAILED_PRECONDITION,
              "with authentication, etcd %s accepts a promotion only at the leader (fixed in 3.5.28"
                      .formatted(before.getVersion())
                  + " and 3.6.6), and the client cannot reach the leader, member "
                  + MemberId.of(before.getLeader())
                  + ". Add the leader to the client's endpoints, or move the leadership to a member"
                  + " that the client can reach",
              cause);
        });
  }

  private CompletableFuture<StatusResponse> status(Calls target) {
    return step(target)
        .call(Rpcs.Maintenance.STATUS, StatusRequest.getDefaultInstance(), Function.identity());
  }

  private Calls step(Calls target) {
    return target.within(stepTime()).background();
  }

  private Duration stepTime() {
    return Durations.min(MAX_STEP_TIME, deadline.calls().settings().timeout().dividedBy(2));
  }

  private static EtcdException notSent(Code code, String reason, @Nullable Throwable cause) {
    return EtcdException.of(
        code, WriteOutcome.NOT_APPLIED, OPERATION, "not sent: " + reason, cause);
  }
}
