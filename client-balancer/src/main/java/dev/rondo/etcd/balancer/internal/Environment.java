package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import io.grpc.ManagedChannelBuilder;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Replaces the real clock, threads and sockets, so that the client can run in a simulation. */
public interface Environment {
  /** Returns the scheduler for a new connection. The connection closes the scheduler. */
  Scheduler newScheduler();

  /**
   * Returns a channel builder for a transport other than Netty, such as gRPC's in-process
   * transport.
   */
  ManagedChannelBuilder<?> newChannel(String target);

  /**
   * Resolves an endpoint to one or more addresses, in place of a DNS lookup. Must not block. A slow
   * DNS server completes the future later, and a failing one completes it with an {@link
   * java.net.UnknownHostException}. The client starts no other lookup of this endpoint until then.
   */
  default CompletableFuture<List<SocketAddress>> lookUp(Endpoint endpoint) {
    return CompletableFuture.completedFuture(
        List.of(InetSocketAddress.createUnresolved(endpoint.host(), endpoint.port())));
  }

  /**
   * Translates an address from {@link #lookUp} into the address that the transport of {@link
   * #newChannel} should use for the next connection attempt.
   */
  SocketAddress dial(InetSocketAddress address);

  /**
   * Returns whether the server at an address from {@link #dial} has announced with GOAWAY that it
   * is closing the connection. gRPC itself reports that in the same way as a broken connection.
   */
  default boolean hasSentGoAway(SocketAddress dialed) {
    return false;
  }
}
