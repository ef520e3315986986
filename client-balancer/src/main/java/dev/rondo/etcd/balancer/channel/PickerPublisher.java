package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.connect.ConnectorStatus;
import dev.rondo.etcd.balancer.connect.EndpointConnector;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.Calls.Route;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.routing.EndpointPicker;
import dev.rondo.etcd.balancer.routing.PickStrategy;
import dev.rondo.etcd.balancer.routing.PickTargets;
import dev.rondo.etcd.balancer.routing.WriteHold;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import io.grpc.ConnectivityState;
import io.grpc.LoadBalancer.FixedResultPicker;
import io.grpc.LoadBalancer.Helper;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.SubchannelPicker;
import io.grpc.Status;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Gives gRPC a new picker whenever the connections that calls may use have changed, or the errors
 * of the unreachable endpoints have changed. Runs in gRPC's synchronization context, except for
 * {@link #leader}, {@link #route} and {@link #writeHolds}.
 */
final class PickerPublisher {
  private final Helper helper;
  private final ContextTimers timers;
  private final Runnable onHeld;
  // Each kind of call has its own strategy, and so its own round-robin position. This spreads the
  // calls of each kind evenly.
  private final Map<RequiredMember, PickStrategy> strategies = new EnumMap<>(RequiredMember.class);
  private volatile PickTargets inEffect = PickTargets.NONE; // of the picker that gRPC is using
  private volatile Route route = Route.UNKNOWN; // changes before gRPC gets the picker
  private @Nullable PickTargets published;
  private @Nullable SubchannelPicker picker; // the picker for the published targets
  private Map<Endpoint, Code> publishedFailures = Map.of();

  PickerPublisher(Helper helper, ContextTimers timers, PickPolicy policy, Runnable onHeld) {
    this.onHeld = () -> timers.schedule(onHeld, Duration.ZERO); // gRPC may hold a lock in a pick
    this.helper = helper;
    this.timers = timers;
    for (RequiredMember requiredMember : RequiredMember.values()) {
      strategies.put(requiredMember, PickStrategy.of(policy, timers.scheduler()));
    }
  }

  /**
   * Publishes a new picker, unless it would behave exactly like the previous picker.
   *
   * @param misconfiguration the status with which calls fail immediately because all endpoints are
   *     misconfigured, or null if calls should wait for a connection
   */
  void publish(
      PickTargets targets,
      Collection<EndpointConnector> connectors,
      @Nullable Status misconfiguration) {
    Map<Endpoint, Status> failures = new LinkedHashMap<>();
    // Compare only the error codes, because the descriptions may alternate between attempts.
    Map<Endpoint, Code> codes = new HashMap<>();
    for (EndpointConnector connector : connectors) {
      ConnectorStatus status = connector.connectorStatus();
      if (status.state() == State.DISCONNECTED) {
        failures.put(status.endpoint(), status.lastFailure().orElseThrow().status());
        codes.put(status.endpoint(), status.description().orElseThrow().code());
      }
    }
    boolean isSame = targets.equals(published) && codes.equals(publishedFailures);
    if (!targets.holds().isEmpty() && !targets.holds().equals(targets().holds())) {
      ConnectionLog.get().debug("new writes wait: {}", EnumSet.copyOf(targets.holds()));
    }
    published = targets;
    route = routeOf(targets);
    publishedFailures = codes;
    if (isSame && misconfiguration == null) {
      return; // a new picker would make gRPC pick again for all waiting calls
    }
    boolean isOutage = failures.size() == connectors.size();
    Optional<Status> incompatible =
        failures.values().stream().filter(FailureReason::isIncompatibleLibrary).findFirst();
    picker =
        targets.all().isEmpty() && incompatible.isPresent()
            ? dropping(incompatible.get())
            : new EndpointPicker(
                targets,
                failures,
                isOutage,
                misconfiguration,
                strategies,
                timers.scheduler(),
                onHeld);
    // An outage is not reported as TRANSIENT_FAILURE. That would have no effect, because the picker
    // decides which calls wait and which calls fail.
    boolean isConnected = connectors.stream().anyMatch(EndpointConnector::isConnected);
    helper.updateBalancingState(
        isConnected ? ConnectivityState.READY : ConnectivityState.CONNECTING, picker);
    // gRPC may install the picker in a task of its own, so queue this update behind that task.
    timers.context().execute(() -> inEffect = targets);
  }

  private static Route routeOf(PickTargets targets) {
    if (targets.all().isEmpty()) {
      return Route.UNKNOWN;
    }
    return targets.all().stream().anyMatch(EndpointConnection::isThroughProxy)
        ? Route.PROXY
        : Route.DIRECT;
  }

  /** See {@link EndpointChannel#route}. */
  Route route() {
    return route;
  }

  /** Fails all calls, because none of them can succeed. */
  void failAll(Status why) {
    published = null;
    helper.updateBalancingState(ConnectivityState.TRANSIENT_FAILURE, dropping(why));
    timers.context().execute(() -> inEffect = PickTargets.NONE);
  }

  private static SubchannelPicker dropping(Status why) {
    return new FixedResultPicker(PickResult.withDrop(why));
  }

  /**
   * Forces the next {@link #publish} to create a new picker even if nothing has changed. Returns
   * false if there is no picker to refresh, for example because {@link #failAll} is in effect.
   */
  boolean invalidate() {
    boolean wasPublished = published != null;
    published = null;
    return wasPublished;
  }

  /**
   * Returns whether the current picker has made a call wait, because none of its connections was
   * suitable.
   */
  boolean hasHeldCall() {
    return picker instanceof EndpointPicker current && current.hasHeldCall();
  }

  /** Returns the connections that new call attempts may use. */
  PickTargets targets() {
    return published == null ? PickTargets.NONE : published;
  }

  /** See {@link EndpointChannel#writeHolds}. */
  Set<WriteHold> writeHolds() {
    return inEffect.holds();
  }

  /** See {@link EndpointChannel#leader}. */
  Optional<MemberKey> leader() {
    PickTargets targets = inEffect;
    return targets.leader().size() == 1 && targets.voters().size() > 1
        ? Optional.of(targets.leader().get(0).member())
        : Optional.empty();
  }
}
