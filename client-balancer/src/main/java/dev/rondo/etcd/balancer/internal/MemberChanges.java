package dev.rondo.etcd.balancer.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends the calls that add, promote, update or remove a member. */
public final class MemberChanges {
  private MemberChanges() {}

  /**
   * Sends a membership change, preceded by a linearizable read that works around an etcd bug.
   *
   * <p>Before 3.6, etcd responds to a membership change slightly before the leader is ready to
   * accept the next change. A change that arrives in that gap is dropped without a response. A
   * linearizable read does not return until the gap is over, even if etcd then denies the user
   * permission for the read. The result of the read is therefore ignored. The read may take up to a
   * quarter of the call's timeout.
   */
  public static <Q, R, T> CompletableFuture<T> call(
      Calls calls, Rpc<Q, R> rpc, Q request, Function<R, T> result) {
    return calls.observe(rpc.operation(), steps -> readAndCall(steps, rpc, request, result));
  }

  private static <Q, R, T> CompletableFuture<T> readAndCall(
      Calls calls, Rpc<Q, R> rpc, Q request, Function<R, T> result) {
    SharedDeadline deadline = new SharedDeadline(calls, rpc.operation());
    Duration timeout = calls.settings().timeout();
    var read = Rpcs.Kv.QUORUM_GET.named(rpc.operation());
    return Operations.chain(
        rpc.operation(),
        calls
            .within(timeout.dividedBy(4))
            .background()
            .call(read, Rpcs.Kv.EMPTY_READ, Function.identity()),
        (response, failure) -> deadline.calls().call(rpc, request, result));
  }
}
