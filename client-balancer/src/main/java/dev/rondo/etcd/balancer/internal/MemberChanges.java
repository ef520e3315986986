package dev.rondo.etcd.balancer.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends the calls that add, promote, update or remove a member. */
public final class MemberChanges {
  private MemberChanges() {}

  /**
   * Changes the members after a linearizable read. Before 3.6, etcd responds to a change a moment
   * before its leader accepts the next one, and drops that without a response. A read waits for
   * this moment, even if the user lacks the permission for it. So its result does not matter, and
   * it gets a quarter of the time.
   */
  public static <Q, R, T> CompletableFuture<T> call(
      Calls calls, Rpc<Q, R> rpc, Q request, Function<R, T> result) {
    return calls.observe(rpc.operation(), steps -> readAndCall(steps, rpc, request, result));
  }

  private static <Q, R, T> CompletableFuture<T> readAndCall(
      Calls calls, Rpc<Q, R> rpc, Q request, Function<R, T> result) {
    SharedDeadline deadline = new SharedDeadline(calls, rpc.operation());
    Duration timeout = calls.settings().timeout();
    var read = Rpcs.Kv.GET.named(rpc.operation());
    return Operations.chain(
        rpc.operation(),
        calls
            .within(timeout.dividedBy(4))
            .background()
            .call(read, Rpcs.Kv.EMPTY_READ, Function.identity()),
        (response, failure) -> deadline.calls().call(rpc, request, result));
  }
}
