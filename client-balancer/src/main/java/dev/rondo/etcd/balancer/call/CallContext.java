package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.channel.EndpointChannel;
import dev.rondo.etcd.balancer.channel.Reachability;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.DamageReports;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.MemberRoute;
import dev.rondo.etcd.balancer.internal.RestoreDetector;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.runtime.CallObservers;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.wire.ResponseHeader;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The state and services that all calls on one connection share.
 *
 * @param channel the channel on which calls are sent
 * @param reachability reports which endpoints are connected, and why the others are not
 * @param inFlight tracks all unfinished calls and streams
 * @param budget limits the rate of retries
 * @param history detects that the cluster was restored from a backup. It belongs to the channel's
 *     cluster.
 * @param shared the connection's singleton objects, by type
 * @param scheduler provides the clock, the timers and the connection's own threads
 * @param callbacks the default executor for the application's callbacks
 * @param executors wraps the application's executors so that they cannot lose tasks
 * @param events receives the connection events that calls cause, such as retries
 * @param observers the observers that are notified of each call
 * @param routes finds members that are not connected
 */
public record CallContext(
    EndpointChannel channel,
    Reachability reachability,
    InFlightCalls inFlight,
    RetryBudget budget,
    RestoreDetector history,
    Map<Class<?>, Object> shared,
    Scheduler scheduler,
    Executor callbacks,
    CallbackExecutors executors,
    Consumer<ConnectionEvent> events,
    CallObservers observers,
    MemberRoutes routes) {
  /** Implements {@link Calls#reach}. */
  public interface MemberRoutes {
    CompletableFuture<MemberRoute> reach(
        Calls calls, MemberId member, MemberRoute.Preference preference, String operation);
  }

  /**
   * Updates the shared state after a successful call: records the Raft term and the revision from
   * the response header, and refills the retry budget.
   *
   * @param begun the latest known position of the store when the call began
   */
  void succeeded(Rpc<?, ?> rpc, RestoreDetector.StorePosition begun, ResponseHeader header) {
    channel.observeTerm(header.getRaftTerm());
    // Whether an older revision means a restore is for DivergenceCheck to decide.
    boolean isConfirmed = rpc.has(Rpc.Trait.CONFIRMED_REVISION) && !history.isOlder(begun, header);
    history.observe(begun, header, isConfirmed);
    budget.succeeded();
  }

  /** Records who has answered an attempt, and returns false if that was another cluster. */
  boolean isOwnCluster(CallAttempt attempt, ResponseHeader header) {
    if (attempt.respondedBy(header) && !channel.cluster().isOtherThan(header.getClusterId())) {
      return true;
    }
    MemberKey member = attempt.member();
    if (member != null) {
      channel.cluster().foreignResponses().add(member.endpoint(), scheduler.nanoTime());
    }
    return false;
  }

  /** Returns whether the error with which an attempt has failed may be from another cluster. */
  boolean mayBeForeign(AttemptFailure failure) {
    MemberKey member = failure.member();
    return member != null
        && channel
            .cluster()
            .foreignResponses()
            .mayHaveSent(member.endpoint(), failure.code(), scheduler.nanoTime());
  }

  DamageReports damage() {
    return channel.cluster().damage();
  }
}
