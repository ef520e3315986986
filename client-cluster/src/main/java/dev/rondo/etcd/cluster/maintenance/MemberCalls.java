package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberRoute;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Runs an operation at the member with a given ID, whether or not an endpoint leads to it. */
final class MemberCalls {
  private MemberCalls() {}

  /** Runs a single call. The call timeout includes the time to reach the member. */
  static <T> CompletableFuture<T> call(
      Calls calls, MemberId member, String operation, Function<Calls, CompletableFuture<T>> call) {
    Calls pinned = calls.at(member);
    if (calls.memberWithId(member.value()).isPresent()) {
      return call.apply(pinned);
    }
    return calls.observe(
        operation,
        steps -> {
          SharedDeadline deadline = new SharedDeadline(steps, operation);
          return run(
              steps, member, operation, at -> call.apply(at.with(deadline.calls().settings())));
        });
  }

  /** Reaches the member, runs {@code steps} there, and then closes the route to the member. */
  static <T> CompletableFuture<T> run(
      Calls calls, MemberId member, String operation, Function<Calls, CompletableFuture<T>> steps) {
    CompletableFuture<MemberRoute> route =
        calls.reach(member, MemberRoute.Preference.FIRST, operation);
    CompletableFuture<T> work =
        Operations.thenCall(operation, route, found -> steps.apply(found.calls()));
    OperationFuture<T> result =
        new OperationFuture<>(
            operation, WriteOutcome.NOT_APPLIED, calls.scheduler(), calls.completion());
    var unused =
        result
            .step(work)
            .whenComplete(
                (value, failure) -> {
                  var unusedClosing = route.thenAccept(MemberRoute::close);
                  result.end(value, failure);
                });
    return result;
  }
}
