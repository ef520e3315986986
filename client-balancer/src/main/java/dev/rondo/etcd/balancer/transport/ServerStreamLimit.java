package dev.rondo.etcd.balancer.transport;

import io.grpc.Attributes;
import io.grpc.ChannelCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http2.Http2Connection;
import org.jspecify.annotations.Nullable;

/**
 * Finds out how many streams the server allows on one connection. gRPC does not tell, but it shows
 * Netty's HTTP/2 connection to the credentials.
 */
public final class ServerStreamLimit {
  private static final Attributes.Key<ServerStreamLimit> KEY =
      Attributes.Key.create("dev.rondo.etcd.stream-limit");

  private volatile @Nullable Http2Connection connection;

  /**
   * Returns the same credentials, for channels whose addresses have a limit to find out. If a
   * version of gRPC lacks these classes, which it keeps for itself, there seems to be no limit.
   */
  public static ChannelCredentials observedBy(ChannelCredentials credentials) {
    try {
      return NegotiationHook.add(credentials, ServerStreamLimit::observe);
    } catch (LinkageError e) {
      return credentials;
    }
  }

  /** Adds this limit to the attributes of the address to which the connection will be made. */
  public Attributes.Builder addTo(Attributes.Builder attributes) {
    return attributes.set(KEY, this);
  }

  /**
   * Returns the limit, or {@link Integer#MAX_VALUE} if there is none. The server sends it before
   * gRPC reports that the connection is ready.
   */
  int get() {
    Http2Connection made = connection;
    return made == null ? Integer.MAX_VALUE : made.local().maxActiveStreams();
  }

  private static ChannelHandler observe(GrpcHttp2ConnectionHandler grpc, ChannelHandler next) {
    ServerStreamLimit limit = grpc.getEagAttributes().get(KEY);
    if (limit != null) {
      limit.connection = grpc.connection();
    }
    return next;
  }
}
