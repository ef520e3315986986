package dev.rondo.etcd.cluster.internal;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberChanges;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.StatusRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Updates a member's peer URLs without triggering etcd issue 21694: after the update of a learner,
 * etcd lists the learner as a voter, although Raft still treats it as a learner.
 */
public final class MemberUpdates {
  private static final String OPERATION = Rpcs.Cluster.UPDATE.operation();

  /** Matches the affected versions: all of 3.4, 3.5 before 3.5.31, and 3.6 before 3.6.12. */
  private static final Pattern HIDES_LEARNER =
      Pattern.compile("3\\.(4\\.\\d+|5\\.([12]?\\d|30)|6\\.(\\d|1[01]))(\\D.*)?");

  /**
   * How long to wait for one member's version, so that a frozen member does not stop the update.
   */
  private static final Duration VERSION_WAIT = Duration.ofSeconds(2);

  private MemberUpdates() {}

  /** Returns whether any of these etcd versions can wrongly list a learner as a voter. */
  public static boolean mayHideLearner(Collection<String> versions) {
    return versions.stream().anyMatch(HIDES_LEARNER.asMatchPredicate());
  }

  /**
   * Sends {@code request}, which updates the member {@code id}. Fails without sending it if that
   * member is a learner, unless the connected members report versions that are not affected.
   */
  public static <Q, R, T> CompletableFuture<T> call(
      Calls calls, long id, Rpc<Q, R> rpc, Q request, Function<R, T> result) {
    return calls.observe(
        OPERATION,
        steps -> {
          SharedDeadline deadline = new SharedDeadline(steps, OPERATION);
          return Operations.thenCall(
              OPERATION,
              Operations.thenCall(
                  OPERATION, members(steps, deadline), members -> check(deadline, id, members)),
              isSafe -> MemberChanges.call(deadline.calls(), rpc, request, result));
        });
  }

  /** Lists the members at an up-to-date member, because etcd 3.4 has no linearizable list. */
  private static CompletableFuture<List<Member>> members(Calls calls, SharedDeadline deadline) {
    Calls read = calls.within(calls.settings().timeout().dividedBy(4)).background();
    return Operations.chain(
        OPERATION,
        QuorumRead.send(read, OPERATION),
        (header, failure) ->
            QuorumRead.atResponder(deadline.calls(), header)
                .call(
                    Rpcs.Cluster.LIST,
                    Rpcs.Cluster.LINEARIZABLE_LIST_REQUEST,
                    MemberListResponse::getMembersList));
  }

  private static CompletableFuture<Boolean> check(
      SharedDeadline deadline, long id, List<Member> members) {
    if (members.stream().noneMatch(member -> member.getID() == id && member.getIsLearner())) {
      return CompletableFuture.completedFuture(true);
    }
    Calls calls = deadline.calls();
    Calls lookup =
        calls.within(Durations.min(VERSION_WAIT, calls.settings().timeout().dividedBy(2)));
    CompletableFuture<List<String>> versions = version(lookup);
    for (Member member : members) {
      Optional<MemberKey> connected = calls.memberWithId(member.getID());
      if (connected.isPresent()) {
        versions =
            versions.thenCombine(
                version(lookup.at(connected.get())),
                (some, more) -> Stream.concat(some.stream(), more.stream()).toList());
      }
    }
    return Operations.map(
        OPERATION,
        versions,
        found -> {
          if (found.isEmpty() || mayHideLearner(found)) {
            throw refusal(found.isEmpty());
          }
          return true;
        });
  }

  /** Returns the version of one member, or an empty list if that member does not report it. */
  private static CompletableFuture<List<String>> version(Calls calls) {
    return calls
        .call(
            Rpcs.Maintenance.STATUS,
            StatusRequest.getDefaultInstance(),
            status -> List.of(status.getVersion()))
        .exceptionally(failure -> List.of());
  }

  private static EtcdException refusal(boolean isVersionUnknown) {
    return EtcdException.of(
        Code.FAILED_PRECONDITION,
        WriteOutcome.NOT_APPLIED,
        OPERATION,
        "the member is a learner, and after the update "
            + (isVersionUnknown
                ? "etcd, whose version is unknown, might"
                : "this etcd version would")
            + " list it as a voting member although it does not vote (etcd issue 21694, fixed in"
            + " 3.5.31 and 3.6.12). Remove the learner, and add it again with its new peer URLs",
        null);
  }
}
