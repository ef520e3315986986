package dev.rondo.etcd.balancer.transport;

import io.grpc.Attributes;
import io.grpc.ChannelCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerAdapter;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Gives access to facts about one connection that Netty knows but gRPC does not expose: the
 * server's limit on concurrent streams, the event loop, a GOAWAY, the local address, and the socket
 * reads. gRPC shows Netty's objects only to the channel credentials, so the view is filled in by a
 * {@link NegotiationHook}.
 *
 * <p>The view always describes the first connection of its subchannel. gRPC makes the subchannel
 * connect again if a call picks it just after a GOAWAY, but the client does not use that second
 * connection.
 */
public final class NettyView {
  private static final Attributes.Key<NettyView> KEY =
      Attributes.Key.create("dev.rondo.etcd.netty-view");

  private volatile @Nullable Http2Connection connection;
  private volatile @Nullable Executor eventLoop;
  private volatile @Nullable Channel socket;

  /**
   * Wraps {@code credentials} so that each new connection fills in the view that {@link #addTo} has
   * attached to its address. This relies on internal classes of gRPC. If the gRPC version in use
   * lacks them, the credentials are returned unchanged, and the views stay empty.
   */
  public static ChannelCredentials observedBy(ChannelCredentials credentials) {
    try {
      return NegotiationHook.add(credentials, NettyView::observe);
    } catch (LinkageError e) {
      return credentials;
    }
  }

  /** Adds this view to the attributes of the address to which the connection will be made. */
  public Attributes.Builder addTo(Attributes.Builder attributes) {
    return attributes.set(KEY, this);
  }

  /**
   * Returns the server's limit on concurrent streams, or {@link Integer#MAX_VALUE} if there is none
   * or it is unknown. The server sends its limit before gRPC reports the connection as ready.
   */
  int maxStreams() {
    Http2Connection made = connection;
    return made == null ? Integer.MAX_VALUE : made.local().maxActiveStreams();
  }

  /**
   * Returns whether the server has announced with GOAWAY that it is closing the connection. gRPC
   * reports that in the same way as a broken connection. Call this method after gRPC's report.
   */
  public boolean hasReceivedGoAway() {
    Http2Connection made = connection;
    return made != null && made.goAwayReceived();
  }

  /** Returns the event loop of the connection; null if it is not known. */
  @Nullable Executor eventLoop() {
    return eventLoop;
  }

  /**
   * Returns whether gRPC has started to connect, but no event loop has taken over the connection
   * yet.
   */
  boolean isWaitingForEventLoop() {
    return connection != null && eventLoop == null;
  }

  /** Returns the local IP address of the socket; empty if the socket has none, or is not known. */
  Optional<InetAddress> localAddress() {
    Channel open = socket;
    return open != null && open.localAddress() instanceof InetSocketAddress local
        ? Optional.ofNullable(local.getAddress())
        : Optional.empty();
  }

  /**
   * Adds {@code handler} at the front of the pipeline, where it sees all further socket reads
   * before TLS has decrypted them.
   */
  void observeReads(ChannelHandler handler) {
    Channel open = socket;
    if (open != null) {
      open.pipeline().addFirst(handler);
    }
  }

  /**
   * Closes the socket as soon as its streams have ended. After a subchannel has been shut down,
   * gRPC itself would keep the socket open for another 5 s.
   */
  void closeSocket() {
    Channel open = socket;
    if (open != null && !open.eventLoop().isShuttingDown()) {
      var unused = open.close();
    }
  }

  private static ChannelHandler observe(GrpcHttp2ConnectionHandler grpc, ChannelHandler next) {
    MessageMemory.configure(grpc);
    NettyView view = grpc.getEagAttributes().get(KEY);
    if (view == null || view.connection != null) {
      return next;
    }
    view.connection = grpc.connection();
    return new ChannelHandlerAdapter() {
      @Override
      public void handlerAdded(ChannelHandlerContext context) {
        view.socket = context.channel();
        view.eventLoop = context.executor();
        context.pipeline().addAfter(context.name(), null, new CyclicCauseFilter());
        context.pipeline().replace(this, null, next);
      }
    };
  }
}
