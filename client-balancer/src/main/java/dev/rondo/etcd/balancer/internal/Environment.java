package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import io.grpc.ManagedChannelBuilder;
import java.net.SocketAddress;

/** Takes the place of this machine's clock, threads and sockets, for a simulation. */
public interface Environment {
  /** Returns the scheduler for a new connection, which closes it. */
  Scheduler newScheduler();

  /** Returns a builder for a transport other than Netty, such as gRPC's in-process one. */
  ManagedChannelBuilder<?> newChannel(String target);

  /** Returns the address on that transport for the next attempt to connect to an endpoint. */
  SocketAddress address(Endpoint endpoint);
}
