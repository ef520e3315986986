package dev.rondo.etcd.balancer.routing;

import dev.rondo.etcd.balancer.credentials.Token;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.ReadPath;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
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
 * The gRPC picker that chooses a connection for each attempt. Among the {@link PickTargets} that
 * can serve the attempt, it prefers healthy members that know the attempt's authentication token,
 * have a free HTTP/2 stream and are not slow. A {@link PickStrategy} makes the final choice. The
 * targets are fixed, so a new picker is needed whenever they change. Thread-safe.
 *
 * <p>Retries do not advance the round-robin cursor. If they did, calls that each need the same
 * number of retries could move the cursor by a full cycle, so that every call would start at the
 * same endpoint. A retry instead goes to one of the other endpoints at random, which spreads the
 * load of a failing endpoint over all of them.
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
   * @param failures the reason for each endpoint that is not connected because an attempt to
   *     connect has failed
   * @param isOutage whether no endpoint can be reached
   * @param misconfiguration the configuration error that makes waiting for a connection pointless,
   *     or null if there is none
   * @param strategies how to choose among suitable connections; shared by all pickers of one
   *     channel
   * @param onHeld runs the first time that this picker makes a call wait for lack of a connection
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

  /** Returns whether this picker has made a call wait for lack of a suitable connection. */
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
      return pick(attempt, pinnedConnection(request.pinned()));
    }
    if (outageStatus != null && !request.waitsForReady()) {
      return PickResult.withDrop(outageStatus);
    }
    List<EndpointConnection> suitable = preferred(request.requiredMember(), request);
    Token token = attempt.token();
    for (EndpointConnection connection : suitable) {
      if (token != null && !token.isKnownAt(connection.member())) {
        return pick(attempt, preferKnowingToken(token, suitable, request));
      }
    }
    return pick(attempt, suitable);
  }

  /**
   * Returns the connections whose members are expected to know {@code token} and are not avoided.
   * If no member in {@code suitable} qualifies, other voting members are used, even though they
   * have to forward a write to the leader. If none of those qualifies either, returns {@code
   * suitable}.
   */
  private List<EndpointConnection> preferKnowingToken(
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

  /**
   * Picks a connection for a call whose options contain neither an attempt nor a probe. Either an
   * interceptor has made that call itself, or the call is a probe whose options an interceptor has
   * dropped.
   */
  private PickResult pickForUnknown() {
    List<EndpointConnection> connections = preferHealthy(targets.voters());
    return connections.isEmpty()
        ? PickResult.withNoResult()
        : strategy(RequiredMember.VOTERS).choose(connections).pick();
  }

  private PickResult pick(CallAttempt attempt, List<EndpointConnection> suitable) {
    List<EndpointConnection> connections =
        attempt.kind() == CallAttempt.Kind.WRITE ? withoutStalled(suitable) : suitable;
    EndpointConnection source = attempt.streamSource();
    if (source != null) {
      if (connections.contains(source)) {
        return source.pick(attempt); // the attempt keeps its place in the queue for a permit
      }
      attempt.leaveStreamSource();
    }
    return connections.isEmpty() ? waitOrFail(attempt) : choose(attempt, connections).pick(attempt);
  }

  private List<EndpointConnection> withoutStalled(List<EndpointConnection> connections) {
    return targets.stalled().isEmpty()
        ? connections
        : connections.stream().filter(each -> !targets.stalled().contains(each)).toList();
  }

  private EndpointConnection choose(CallAttempt attempt, List<EndpointConnection> connections) {
    if (connections.size() == 1) {
      return connections.get(0); // the usual case for writes
    }
    if (attempt.kind() == CallAttempt.Kind.STREAM) {
      for (EndpointConnection connection : connections) {
        if (connection.hasWatches() && !connection.isFullFor(attempt)) {
          return connection; // keep streams together, so that one heartbeat covers them all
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
   * Returns the best connections among those that can serve the attempt. For a first attempt, these
   * are normally the connections to healthy members.
   *
   * <p>A retry prefers members at which the call has not failed yet, even if the only healthy
   * member is one at which it has failed. The other members may count as unhealthy only because
   * they had no leader a moment ago. {@linkplain RoutingRules#isOvertaken Overtaken} members are
   * the exception, because the retry would have to fail over from them again. A corrupt member
   * counts as overtaken, but stays eligible for calls that need the leader: it may still be the
   * leader, and only the leader can transfer the leadership.
   */
  private List<EndpointConnection> preferred(RequiredMember requiredMember, PickRequest request) {
    List<EndpointConnection> connections = targets.of(requiredMember);
    if (request.avoided().isEmpty()) {
      return preferHealthy(connections);
    }
    List<EndpointConnection> current =
        prefer(
            connections,
            connection ->
                !RoutingRules.isOvertaken(connection.health().verdict())
                    || (requiredMember == RequiredMember.LEADER
                        && connection.health().verdict() == MemberVerdict.CORRUPT));
    return preferHealthy(
        prefer(current, connection -> !request.avoided().contains(connection.member())));
  }

  /** Returns the connections to healthy members, or all connections if no member is healthy. */
  private static List<EndpointConnection> preferHealthy(List<EndpointConnection> connections) {
    return prefer(connections, connection -> RoutingRules.isHealthy(connection.health().verdict()));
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
    return connections; // the usual case, which needs no copy of the list
  }

  /** Returns a list with the oldest connection that a pinned call may use, or an empty list. */
  private List<EndpointConnection> pinnedConnection(Pin pinned) {
    return targets.all().stream().filter(each -> pinned.allows(each.member())).limit(1).toList();
  }

  /**
   * Returns the pick result for a call that has no suitable connection. Normally the call waits for
   * the next picker, or until its deadline. A call that is pinned to one endpoint instead fails
   * immediately if an attempt to connect to that endpoint has failed.
   *
   * <p>While the endpoints are misconfigured, each failed attempt to connect produces a new picker.
   * A call then waits for one new picker before it fails with the configuration error. This ensures
   * that the error is not outdated, and that an application that retries without a backoff does not
   * spin.
   */
  private PickResult waitOrFail(CallAttempt attempt) {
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
