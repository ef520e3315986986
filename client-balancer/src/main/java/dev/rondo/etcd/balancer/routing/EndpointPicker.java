package dev.rondo.etcd.balancer.routing;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.login.Token;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.MemberProbe;
import dev.rondo.etcd.balancer.transport.PickRequest;
import dev.rondo.etcd.balancer.transport.Pin;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import dev.rondo.etcd.balancer.transport.UnreachableEndpointException;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancer.SubchannelPicker;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Picks a connected endpoint for each attempt. A change of the connected endpoints requires a new
 * picker. Thread-safe.
 *
 * <p>Retries do not advance the round-robin cursor. Otherwise, calls that are all retried alike
 * would keep in step with the cursor and all start at the same endpoint. A retry uses one of the
 * other endpoints at random, so that the load of a failing endpoint is spread over all of them.
 */
public final class EndpointPicker extends SubchannelPicker {
  private final PickTargets targets;
  private final Map<Endpoint, Status> failures;
  private final @Nullable Status outageStatus;
  private final @Nullable Status misconfiguration;
  private final Map<RequiredMember, PickStrategy> strategies;
  private final Scheduler scheduler;
  private final Runnable onHeld;
  private final AtomicBoolean hasHeldCall = new AtomicBoolean();

  /**
   * Creates a picker.
   *
   * @param targets the connections that attempts may use
   * @param failures why the other endpoints cannot be reached, for those where an attempt has
   *     failed
   * @param isOutage whether no endpoint can be reached
   * @param misconfiguration why waiting for an endpoint is in vain; null if it is not
   * @param strategies how to choose among the connections; shared by all pickers of one channel
   * @param onHeld runs when the first call has to wait for the next picker
   */
  public EndpointPicker(
      PickTargets targets,
      Map<Endpoint, Status> failures,
      boolean isOutage,
      @Nullable Status misconfiguration,
      Map<RequiredMember, PickStrategy> strategies,
      Scheduler scheduler,
      Runnable onHeld) {
    this.targets = targets;
    this.failures = Map.copyOf(failures);
    this.outageStatus = isOutage ? failures.values().stream().findAny().orElse(null) : null;
    this.misconfiguration = misconfiguration;
    this.strategies = strategies;
    this.scheduler = scheduler;
    this.onHeld = onHeld;
  }

  /** Returns whether this picker has let a call wait for the next one. */
  public boolean hasHeldCall() {
    return hasHeldCall.get();
  }

  @Override
  public PickResult pickSubchannel(PickSubchannelArgs args) {
    CallAttempt attempt = CallAttempt.of(args.getCallOptions());
    if (attempt == null) {
      MemberProbe<?> probe = MemberProbe.of(args.getCallOptions());
      return probe == null ? pickForUnknown() : probe.connection().pickForProbe();
    }
    PickRequest request = attempt.request();
    if (request.pinned() != null) {
      return pick(attempt, only(request.pinned()));
    }
    if (outageStatus != null && !request.waitsForReady()) {
      return PickResult.withDrop(outageStatus);
    }
    List<EndpointConnection> suitable = preferred(request.requiredMember(), request);
    Token token = attempt.token();
    for (EndpointConnection connection : suitable) {
      if (token != null && !token.isKnownAt(connection.member())) {
        return pick(attempt, knowing(token, suitable, request));
      }
    }
    return pick(attempt, suitable);
  }

  /** Prefers members that know the token, even if they have to forward a write to the leader. */
  private List<EndpointConnection> knowing(
      Token token, List<EndpointConnection> suitable, PickRequest request) {
    Predicate<EndpointConnection> isPreferred =
        connection ->
            token.isKnownAt(connection.member())
                && !request.avoided().contains(connection.member());
    return Stream.of(suitable, preferred(RequiredMember.VOTERS, request))
        .map(connections -> connections.stream().filter(isPreferred).toList())
        .filter(preferred -> !preferred.isEmpty())
        .findFirst()
        .orElse(suitable);
  }

  /** Picks for a call that an interceptor has made, or a probe whose options it has dropped. */
  private PickResult pickForUnknown() {
    List<EndpointConnection> connections = sound(targets.voters());
    return connections.isEmpty()
        ? PickResult.withNoResult()
        : strategy(RequiredMember.VOTERS).choose(connections).pick();
  }

  private PickResult pick(CallAttempt attempt, List<EndpointConnection> connections) {
    EndpointConnection source = attempt.streamSource();
    if (source != null) {
      if (connections.contains(source)) {
        return source.pick(attempt); // it keeps its place in the queue for a stream
      }
      attempt.leaveStreamSource();
    }
    return connections.isEmpty() ? none(attempt) : choose(attempt, connections).pick(attempt);
  }

  private EndpointConnection choose(CallAttempt attempt, List<EndpointConnection> connections) {
    if (connections.size() == 1) {
      return connections.get(0); // as for most writes
    }
    if (attempt.kind() == CallAttempt.Kind.STREAM) {
      for (EndpointConnection connection : connections) {
        if (connection.hasWatches() && !connection.isFullFor(attempt)) {
          return connection; // streams stay together, so that one heartbeat serves them all
        }
      }
    }
    PickRequest request = attempt.request();
    ReadPath path = request.requiredMember().path();
    List<EndpointConnection> free = prefer(connections, each -> !each.isFullFor(attempt));
    List<EndpointConnection> suitable = prefer(free, each -> !each.health().isSlow(path));
    if (request.previousAttempts() > 0 || !request.avoided().isEmpty()) {
      return suitable.get(scheduler.random().nextInt(suitable.size()));
    }
    return suitable.size() == 1
        ? suitable.get(0)
        : strategy(request.requiredMember()).choose(suitable);
  }

  private PickStrategy strategy(RequiredMember requiredMember) {
    return Objects.requireNonNull(strategies.get(requiredMember));
  }

  /**
   * A retry goes to a member that has not failed it, even if only one that has is sound: the others
   * may just have seen no leader a moment ago. But it would have to leave one that is overtaken. A
   * corrupt member may still be the leader, which alone can hand over the leadership.
   */
  private List<EndpointConnection> preferred(RequiredMember requiredMember, PickRequest request) {
    List<EndpointConnection> connections = targets.of(requiredMember);
    if (request.avoided().isEmpty()) {
      return sound(connections);
    }
    List<EndpointConnection> current =
        prefer(
            connections,
            connection ->
                !RoutingRules.isOvertaken(connection.health().verdict())
                    || (requiredMember == RequiredMember.LEADER
                        && connection.health().isCorrupt()));
    return sound(prefer(current, connection -> !request.avoided().contains(connection.member())));
  }

  /** Returns the connections to sound members, or all if none is. */
  private static List<EndpointConnection> sound(List<EndpointConnection> connections) {
    return prefer(connections, connection -> RoutingRules.isSound(connection.health().verdict()));
  }

  /** Returns the connections that match, or all if none does. */
  static List<EndpointConnection> prefer(
      List<EndpointConnection> connections, Predicate<EndpointConnection> condition) {
    for (EndpointConnection connection : connections) {
      if (!condition.test(connection)) {
        List<EndpointConnection> matching = connections.stream().filter(condition).toList();
        return matching.isEmpty() ? connections : matching;
      }
    }
    return connections; // the usual case, without a copy
  }

  /** Returns the oldest connection that a pinned call may use, if there is one. */
  private List<EndpointConnection> only(Pin pinned) {
    return targets.all().stream().filter(each -> pinned.allows(each.member())).limit(1).toList();
  }

  /**
   * Returns the pick result for a call that no connection can take. It waits for the next picker,
   * or for its deadline. But a call that may only use one endpoint fails immediately if an attempt
   * to connect there has failed.
   *
   * <p>While the endpoints are misconfigured, each failure to connect brings a new picker. A call
   * waits for one of them, so that it does not fail for an outdated reason, and a caller that
   * retries does not spin.
   */
  private PickResult none(CallAttempt attempt) {
    Pin pin = attempt.request().pinned();
    Endpoint pinned = pin == null ? null : pin.endpoint();
    Status failure = pinned == null ? null : failures.get(pinned);
    if (pinned != null && failure != null) {
      return PickResult.withDrop(UnreachableEndpointException.status(pinned, failure));
    }
    if (hasHeldCall.compareAndSet(false, true)) {
      onHeld.run();
    }
    boolean hasWaited = attempt.markWaiting();
    return hasWaited && misconfiguration != null
        ? PickResult.withDrop(misconfiguration)
        : PickResult.withNoResult();
  }

  @Override
  public String toString() {
    return "EndpointPicker" + targets.all();
  }
}
