package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.balancer.connector.ConnectorStatus;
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

/** Checks whether the endpoints of a channel can be reached, and if not, why. */
public final class Reachability {
  private final EndpointChannel channel;
  private final Supplier<Optional<String>> discoveryFailure;

  /**
   * Creates a view of the endpoints of {@code channel}.
   *
   * @param discoveryFailure returns why no endpoints were found; empty if the discovery did not
   *     fail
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

  /** Returns whether a member is connected that is not in {@code visited}. */
  public boolean isConnectedBeyond(Set<MemberKey> visited) {
    return !visited.containsAll(channel.members());
  }

  /** Returns whether the last attempt to connect has failed for every endpoint. */
  public boolean isOutage() {
    List<ConnectorStatus> statuses = channel.connectorStatuses();
    return !statuses.isEmpty()
        && statuses.stream().allMatch(status -> status.state() == State.DISCONNECTED);
  }

  /**
   * Returns the code for calls that reach no endpoint: the one with which all endpoints fail, such
   * as {@link Code#NOT_ETCD}, or {@link Code#UNAVAILABLE}.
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

  /** Returns whether members are connected, and all have lately said that they see no leader. */
  public boolean isLeaderless() {
    return isConnected() && channel.isLeaderless();
  }

  /**
   * Says that no endpoint could be reached, why, and what helps.
   *
   * @param within how long the caller waited, such as {@code " within PT5S"}, or empty
   */
  public String unreachable(String within) {
    return unreachable(within, channel.connectorStatuses(), discoveryFailure.get());
  }

  private static String unreachable(
      String within, List<ConnectorStatus> statuses, Optional<String> discoveryFailure) {
    String advice =
        statuses.stream()
            .flatMap(status -> status.lastFailure().flatMap(why -> why.kind().advice()).stream())
            .distinct()
            .map(sentence -> ". " + sentence)
            .collect(Collectors.joining());
    return "no endpoint could be reached"
        + within
        + ": "
        + description(statuses, discoveryFailure)
        + advice;
  }

  /** Returns the status that ends calls because all of these endpoints are misconfigured. */
  static Status misconfiguration(List<ConnectorStatus> statuses) {
    return Status.UNAVAILABLE.withCause(
        new MisconfigurationException(
            code(statuses),
            new EtcdException.Call("connect", null, 0),
            unreachable("", statuses, Optional.empty()),
            statuses.get(0).description().flatMap(EndpointFailure::cause).orElse(null)));
  }

  /** Describes the state of each endpoint, and why no others were found. */
  public String description() {
    return description(channel.connectorStatuses(), discoveryFailure.get());
  }

  private static String description(
      List<ConnectorStatus> statuses, Optional<String> discoveryFailure) {
    return Stream.concat(statuses.stream().map(Reachability::describe), discoveryFailure.stream())
        .collect(Collectors.joining("; "));
  }

  private static String describe(ConnectorStatus status) {
    String state = status.state() == State.CONNECTED ? "connected" : "still connecting";
    return status.endpoint()
        + ": "
        + status.description().map(EndpointFailure::reason).orElse(state);
  }
}
