package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.transport.FailureReason;
import dev.rondo.etcd.balancer.transport.HttpProxy;
import io.grpc.Status;

/**
 * The reason why a connection attempt has failed, or why a connection was lost.
 *
 * @param kind the category of the failure. It is determined where the failure occurs, so that later
 *     decisions do not depend on the text of a message.
 * @param status the description and the cause, from which error messages are built
 */
public record ConnectFailure(FailureKind kind, Status status) {
  static final ConnectFailure CONNECTION_LOST = of(FailureKind.OTHER, "connection lost");

  /** Returns a failure whose kind is derived from a gRPC status. */
  static ConnectFailure of(Status status) {
    return new ConnectFailure(FailureKind.of(status), status);
  }

  /** Returns a failure that the client has detected itself, such as a timeout. */
  static ConnectFailure of(FailureKind kind, String reason) {
    return new ConnectFailure(kind, Status.UNAVAILABLE.withDescription(reason));
  }

  /**
   * Returns how informative this failure is, from 0 to 2. If several addresses fail, the client
   * reports the failure with the highest weight. For example, a reaction from a server says more
   * than a refused connection, which says more than a timeout.
   */
  int weight() {
    if (kind.isMisconfiguration() || FailureReason.isClosedWithoutResponse(status)) {
      return 2;
    }
    return kind == FailureKind.UNRESPONSIVE ? 0 : 1;
  }

  /**
   * Returns this failure, adapted for a connection that goes through {@code proxy}. A refused
   * connection then means that the proxy is down, not the member.
   */
  ConnectFailure through(HttpProxy proxy) {
    return new ConnectFailure(
        kind == FailureKind.REFUSED ? FailureKind.PROXY_DOWN : kind, proxy.explain(status));
  }

  /**
   * Returns this failure with {@code note} after its reason. The cause becomes part of the text, so
   * a failure that has a specific error code is returned unchanged.
   */
  ConnectFailure withNote(Endpoint endpoint, String note) {
    return describe(endpoint).code() == Code.UNAVAILABLE
        ? of(kind, FailureReason.of(status) + "; " + note)
        : this;
  }

  /** Converts this failure to the public type that applications see. */
  EndpointFailure describe(Endpoint endpoint) {
    return FailureReason.failure(endpoint, status);
  }
}
