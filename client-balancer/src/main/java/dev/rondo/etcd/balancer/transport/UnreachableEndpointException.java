package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import io.grpc.Status;

/**
 * Tells a call that is pinned to one endpoint why that endpoint is not connected. The reason is
 * passed as the cause of an {@code UNAVAILABLE} status. It cannot be the status itself, because
 * gRPC turns some status codes from a picker into {@code INTERNAL}.
 */
public final class UnreachableEndpointException extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient EndpointFailure failure;

  private UnreachableEndpointException(EndpointFailure failure) {
    super(failure.reason(), failure.cause().orElse(null), false, false);
    this.failure = failure;
  }

  /**
   * Returns the status for a call that is pinned to {@code endpoint}, after the attempt to connect
   * to that endpoint has failed with {@code why}.
   */
  public static Status status(Endpoint endpoint, Status why) {
    return Status.UNAVAILABLE.withCause(
        new UnreachableEndpointException(FailureReason.failure(endpoint, why)));
  }

  /** Returns why the endpoint is not connected. */
  public EndpointFailure failure() {
    return failure;
  }
}
