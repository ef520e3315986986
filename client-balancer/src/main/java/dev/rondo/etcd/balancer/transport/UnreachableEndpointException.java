package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import io.grpc.Status;

/**
 * Carries the reason why an endpoint is not connected to a call that may use no other. A plain
 * status would not do: gRPC turns some codes from a picker into {@code INTERNAL}.
 */
public final class UnreachableEndpointException extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient EndpointFailure failure;

  private UnreachableEndpointException(EndpointFailure failure) {
    super(failure.reason(), failure.cause().orElse(null), false, false);
    this.failure = failure;
  }

  /** Returns the status for a call to {@code endpoint}, where connecting ended with {@code why}. */
  public static Status status(Endpoint endpoint, Status why) {
    return Status.UNAVAILABLE.withCause(
        new UnreachableEndpointException(FailureReason.failure(endpoint, why)));
  }

  /** Returns why the endpoint is not connected. */
  public EndpointFailure failure() {
    return failure;
  }
}
