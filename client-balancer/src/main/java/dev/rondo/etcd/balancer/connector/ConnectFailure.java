package dev.rondo.etcd.balancer.connector;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.balancer.transport.HttpProxy;
import io.grpc.Status;

/**
 * Why an endpoint is not connected. The kind is decided where the failure occurs, and all decisions
 * use it. The status only gathers what a message will say.
 */
public record ConnectFailure(FailureKind kind, Status status) {
  static final ConnectFailure CONNECTION_LOST = of(FailureKind.OTHER, "connection lost");

  /** Classifies a failure of the transport. */
  static ConnectFailure of(Status status) {
    return new ConnectFailure(FailureKind.of(status), status);
  }

  /** Returns a failure that the client has found itself. */
  static ConnectFailure of(FailureKind kind, String reason) {
    return new ConnectFailure(kind, Status.UNAVAILABLE.withDescription(reason));
  }

  /** Returns how much this says. A server's response says more than that nothing listens. */
  int weight() {
    if (kind.isMisconfiguration() || FailureReason.isClosedWithoutResponse(status)) {
      return 2;
    }
    return kind == FailureKind.UNRESPONSIVE ? 0 : 1;
  }

  /** Returns this failure of a connection that goes through {@code proxy}. */
  ConnectFailure through(HttpProxy proxy) {
    return new ConnectFailure(
        kind == FailureKind.REFUSED ? FailureKind.PROXY_DOWN : kind, proxy.explain(status));
  }

  /** Returns what users see of this failure. */
  EndpointFailure describe(Endpoint endpoint) {
    return FailureReason.failure(endpoint, status);
  }
}
