package dev.rondo.etcd.benchmarks.rondo;

import dev.rondo.etcd.benchmarks.watches.WatchKeys;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.WatchGrpc;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Serves watches without a store. {@link CannedWatches} generates their events. */
public final class CannedWatchServer extends WatchGrpc.WatchImplBase {
  private final List<PacedWatches> paced =
      List.of(
          new PacedWatches(WatchKeys.PACED, WatchKeys.EVENTS_PER_SECOND),
          new PacedWatches(WatchKeys.RAPID, 10 * WatchKeys.EVENTS_PER_SECOND));

  private CannedWatchServer() {}

  /** Serves until standard input ends. Prints its port first. */
  public static void main(String[] arguments) throws IOException {
    // hides failures of streams that clients close while events are sent
    Logger.getLogger("").setLevel(Level.SEVERE);
    CannedWatchServer watches = new CannedWatchServer();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .addService(watches)
            .addService(new Heartbeats())
            .build()
            .start();
    System.out.println(server.getPort());
    while (System.in.read() >= 0) {
      // the input has no content: only its end matters
    }
    server.shutdownNow();
  }

  @Override
  public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
    return new CannedWatches((ServerCallStreamObserver<WatchResponse>) responses, paced);
  }

  /**
   * Keeps Rondo from taking this server for stale. This refusal confirms a quorum as a response
   * would, and needs no revision that fits those of all watches.
   */
  private static final class Heartbeats extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
      response.onError(
          Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied").asException());
    }
  }
}
