package dev.rondo.etcd.balancer.connect;

import java.net.SocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of one host lookup.
 *
 * @param startedAt when the lookup started, in the scheduler's nanoseconds
 * @param addresses the addresses of the host; empty if there is a failure
 * @param failure why no address was found, or null if the lookup has succeeded
 */
record LookupResult(long startedAt, List<SocketAddress> addresses, @Nullable Throwable failure) {
  /** Returns whether DNS has answered, even if only to say that the host has no address. */
  boolean isAnswer() {
    return failure == null || HostLookup.hasNoAddress(failure);
  }
}
