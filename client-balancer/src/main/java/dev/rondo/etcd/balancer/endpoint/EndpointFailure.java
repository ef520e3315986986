package dev.rondo.etcd.balancer.endpoint;

import dev.rondo.etcd.api.Code;
import java.util.Optional;

/**
 * Describes why the client could not connect to an endpoint, or why it lost the connection.
 *
 * @param code {@link Code#NOT_ETCD} if the server is not etcd, or does not use the endpoint's
 *     scheme; {@link Code#INCOMPATIBLE_LIBRARY} if the libraries on the class path do not work
 *     together; another specific code if one applies, such as {@link Code#CLUSTER_ID_MISMATCH};
 *     otherwise {@link Code#UNAVAILABLE}
 * @param reason a one-line description of the failure
 * @param cause the underlying exception, if there is one
 */
public record EndpointFailure(Code code, String reason, Optional<Throwable> cause) {
  @Override
  public String toString() {
    return reason;
  }
}
