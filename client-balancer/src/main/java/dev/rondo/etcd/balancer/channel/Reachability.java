package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.balancer.connect.ConnectorStatus;
import dev.rondo.etcd.balancer.connect.TlsSettingNames;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.balancer.internal.MemberKey;
import io.grpc.Status;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells whether the endpoints of a channel are reachable, and builds the error code and message for
 * calls that cannot reach any endpoint.
 */
public final class Reachability {
  private final EndpointChannel channel;
  private final Supplier<Optional<String>> discoveryFailure;

  /**
   * Creates a view of the endpoints of {@code channel}.
   *
   * @param discoveryFailure returns why endpoint discovery has failed, or empty if it has not
   *     failed
   */
  public Reachability(EndpointChannel channel, Supplier<Optional<String>> discoveryFailure) {
    this.channel = channel;
    this.discoveryFailure = discoveryFailure;
  }

  /** Returns whether any endpoint is connected. */
  public boolean isConnected() {
    return channel.connectorStatuses().stream()
        .anyMatch(status -> status.state() == State.CONNECTED);
  }

  /** Returns whether any connected member is not in {@code visited}. */
  public boolean isConnectedToMemberOtherThan(Set<MemberKey> visited) {
    return !visited.containsAll(channel.members());
  }

  /** Returns whether the latest connection attempt has failed for every endpoint. */
  public boolean isOutage() {
    List<ConnectorStatus> statuses = channel.connectorStatuses();
    return !statuses.isEmpty()
        && statuses.stream().allMatch(status -> status.state() == State.DISCONNECTED);
  }

  /**
   * Returns the error code for a call that cannot reach any endpoint. If all failed endpoints have
   * the same code, such as {@link Code#NOT_ETCD}, that code is returned. Otherwise the result is
   * {@link Code#UNAVAILABLE}. An incompatible library takes precedence over both.
   */
  public Code code() {
    return channel.isIncompatible() ? Code.INCOMPATIBLE_LIBRARY : code(channel.connectorStatuses());
  }

  private static Code code(List<ConnectorStatus> statuses) {
    List<Code> codes =
        statuses.stream()
            .flatMap(status -> status.description().stream())
            .map(EndpointFailure::code)
            .distinct()
            .toList();
    return codes.size() == 1 ? codes.get(0) : Code.UNAVAILABLE;
  }

  /**
   * Returns whether at least one member is connected, and all connected members have recently
   * reported that they have no leader.
   */
  public boolean isLeaderless() {
    return isConnected() && channel.isLeaderless();
  }

  /**
   * Returns the error message "no endpoint could be reached", followed by the reason for each
   * endpoint and by any advice.
   *
   * @param within how long the caller has waited, such as {@code " within 5 s"}, or an empty string
   */
  public String unreachable(String within) {
    return unreachable(
        within,
        channel.connectorStatuses(),
        discoveryFailure.get(),
        channel.settings().tlsSettingNames());
  }

  private static String unreachable(
      String within,
      List<ConnectorStatus> statuses,
      Optional<String> discoveryFailure,
      TlsSettingNames names) {
    String advice =
        statuses.stream()
            .flatMap(
                status -> status.lastFailure().flatMap(why -> why.kind().advice(names)).stream())
            .distinct()
            .map(sentence -> ". " + sentence)
            .collect(Collectors.joining());
    return "no endpoint could be reached"
        + within
        + ": "
        + description(statuses, discoveryFailure)
        + advice;
  }

  /** Returns the status with which calls fail when all endpoints are misconfigured. */
  static Status misconfiguration(List<ConnectorStatus> statuses, TlsSettingNames names) {
    return Status.UNAVAILABLE.withCause(
        new MisconfigurationException(
            code(statuses),
            new EtcdException.Call("connect", null, 0),
            unreachable("", statuses, Optional.empty(), names),
            statuses.get(0).description().flatMap(EndpointFailure::cause).orElse(null)));
  }

  /**
   * Describes the state of each endpoint, followed by the reason why endpoint discovery has failed,
   * if it has.
   */
  public String description() {
    return description(channel.connectorStatuses(), discoveryFailure.get());
  }

  private static String description(
      List<ConnectorStatus> statuses, Optional<String> discoveryFailure) {
    return Stream.concat(statuses.stream().map(Reachability::describe), discoveryFailure.stream())
        .collect(Collectors.joining("; "));
  }

  private static String describe(ConnectorStatus status) {
    return status.endpoint() + ": " + status.reason();
  }
}
