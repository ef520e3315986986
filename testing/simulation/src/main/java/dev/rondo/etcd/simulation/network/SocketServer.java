package dev.rondo.etcd.simulation.network;

import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Lane;
import io.grpc.Attributes;
import io.grpc.Deadline;
import io.grpc.HandlerRegistry;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.inprocess.AnonymousInProcessSocketAddress;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;

/** An in-process server of gRPC that is the far end of one connection, and ends with it. */
final class SocketServer {
  private final SocketAddress address = new AnonymousInProcessSocketAddress();
  private final Server server;

  SocketServer(EventLoop loop, HandlerRegistry calls, Runnable onClose) {
    this.server =
        InProcessServerBuilder.forAddress(address)
            .directExecutor()
            .scheduledExecutorService(
                new Lane(loop, "deadlines, which the client keeps", () -> true))
            .deadlineTicker(
                new Deadline.Ticker() {
                  @Override
                  public long nanoTime() {
                    return loop.nanoTime();
                  }
                })
            .fallbackHandlerRegistry(calls)
            .addTransportFilter(
                new ServerTransportFilter() {
                  @Override
                  public void transportTerminated(Attributes transport) {
                    stopListening();
                    onClose.run();
                  }
                })
            .build();
    try {
      server.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  SocketAddress address() {
    return address;
  }

  /** Accepts no more calls, and tells the client so. Open calls go on. */
  void stopListening() {
    server.shutdown();
  }

  /** Ends the connection for the client. Its calls get no trailers, as they would from a server. */
  void reset() {
    server.shutdownNow();
  }
}
