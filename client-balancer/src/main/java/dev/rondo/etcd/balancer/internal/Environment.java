package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import io.grpc.ManagedChannelBuilder;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;

/** Takes the place of this machine's clock, threads and sockets, for a simulation. */
public interface Environment {
  /** Returns the scheduler for a new connection, which closes it. */
  Scheduler newScheduler();

  /** Returns a builder for a transport other than Netty, such as gRPC's in-process one. */
  ManagedChannelBuilder<?> newChannel(String target);

  /** Returns at least one address of an endpoint, as DNS would. */
  default List<SocketAddress> lookUp(Endpoint endpoint) {
    return List.of(InetSocketAddress.createUnresolved(endpoint.host(), endpoint.port()));
  }

  /** Returns the address on that transport for the next attempt to connect to one of those. */
  SocketAddress dial(InetSocketAddress address);
}
