package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.connector.ConnectorStatus;
import dev.rondo.etcd.balancer.connector.EndpointConnector;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.routing.EndpointPicker;
import dev.rondo.etcd.balancer.routing.PickStrategy;
import dev.rondo.etcd.balancer.routing.PickTargets;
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
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Gives gRPC a new picker whenever attempts have to go elsewhere, or fail for another reason. Runs
 * in gRPC's synchronization context, except for {@link #leader} and {@link #awaitsLeader}.
 */
final class PickerPublisher {
  private final Helper helper;
  private final ContextTimers timers;
  private final Runnable onHeld;
  // separate cursors, so that calls of each kind are spread evenly
  private final Map<RequiredMember, PickStrategy> strategies = new EnumMap<>(RequiredMember.class);
  private volatile PickTargets inEffect = PickTargets.NONE; // of the picker that new calls get
  private @Nullable PickTargets published;
  private @Nullable SubchannelPicker picker; // for the published targets
  private Map<Endpoint, Code> publishedFailures = Map.of();

  PickerPublisher(Helper helper, ContextTimers timers, PickPolicy policy, Runnable onHeld) {
    this.onHeld = () -> timers.schedule(onHeld, Duration.ZERO); // gRPC may pick under a lock
    this.helper = helper;
    this.timers = timers;
    for (RequiredMember requiredMember : RequiredMember.values()) {
      strategies.put(requiredMember, PickStrategy.of(policy, timers.scheduler()));
    }
  }

  /**
   * Publishes a picker, unless it would do the same as the last one.
   *
   * @param misconfiguration why waiting for an endpoint is in vain; null if it is not
   */
  void publish(
      PickTargets targets,
      Collection<EndpointConnector> connectors,
      @Nullable Status misconfiguration) {
    Map<Endpoint, Status> failures = new LinkedHashMap<>();
    Map<Endpoint, Code> codes = new HashMap<>(); // descriptions may alternate between attempts
    for (EndpointConnector connector : connectors) {
      ConnectorStatus status = connector.connectorStatus();
      if (status.state() == State.DISCONNECTED) {
        failures.put(status.endpoint(), status.lastFailure().orElseThrow().status());
        codes.put(status.endpoint(), status.description().orElseThrow().code());
      }
    }
    boolean isSame = targets.equals(published) && codes.equals(publishedFailures);
    published = targets;
    publishedFailures = codes;
    if (isSame && misconfiguration == null) {
      return; // with each new picker, gRPC picks again for all waiting calls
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
    // TRANSIENT_FAILURE would have no effect: the picker decides which calls wait and which fail
    boolean isConnected = connectors.stream().anyMatch(EndpointConnector::isConnected);
    helper.updateBalancingState(
        isConnected ? ConnectivityState.READY : ConnectivityState.CONNECTING, picker);
    timers.context().execute(() -> inEffect = targets); // gRPC may swap pickers in its own task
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

  /** Has the next {@link #publish} take effect. Returns false if all calls fail anyway. */
  boolean invalidate() {
    boolean wasPublished = published != null;
    published = null;
    return wasPublished;
  }

  /** Returns whether a call has found no connection among the current targets. */
  boolean hasHeldCall() {
    return picker instanceof EndpointPicker current && current.hasHeldCall();
  }

  /** Returns the connections that new attempts get. */
  PickTargets targets() {
    return published == null ? PickTargets.NONE : published;
  }

  /** Returns whether members take calls, but those for the leader have to wait. */
  boolean awaitsLeader() {
    PickTargets targets = inEffect;
    return targets.leader().isEmpty() && !targets.voters().isEmpty();
  }

  /** Returns the member that gets all writes, although there are others. */
  Optional<MemberKey> leader() {
    PickTargets targets = inEffect;
    return targets.leader().size() == 1 && targets.voters().size() > 1
        ? Optional.of(targets.leader().get(0).member())
        : Optional.empty();
  }
}
