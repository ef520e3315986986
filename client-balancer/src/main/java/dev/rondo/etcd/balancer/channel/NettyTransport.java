package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.credentials.CredentialBundle;
import dev.rondo.etcd.balancer.dns.EventLoops;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.transport.HttpProxy;
import dev.rondo.etcd.balancer.transport.MessageMemory;
import dev.rondo.etcd.balancer.transport.NettyView;
import dev.rondo.etcd.balancer.transport.ProxyHandshake;
import dev.rondo.etcd.balancer.transport.SharedEventLoops;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sockets, with the credentials and the HTTP proxy of a connection. */
final class NettyTransport implements Transport {
  private final ChannelContext context;
  private final @Nullable SharedEventLoops sharedLoops; // null for Unix domain sockets

  NettyTransport(ChannelContext context) {
    this.context = context;
    this.sharedLoops = context.scheme().isSocketFile() ? null : SharedEventLoops.open();
  }

  @Override
  public ChannelSetup setUp(
      String target, Consumer<ManagedChannelBuilder<?>> settings, boolean needsOwnLoops) {
    NettyChannelBuilder builder = builder(target);
    settings.accept(builder);
    MessageMemory.configure(builder);
    EventLoopGroup ownLoops = null;
    if (sharedLoops == null) {
      ownLoops = EventLoops.one("rondo-socket-file");
      builder
          .eventLoopGroup(ownLoops)
          .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
          .withOption(ChannelOption.SO_KEEPALIVE, null); // gRPC sets it, and Netty would warn
    } else {
      sharedLoops.addTo(builder);
      builder.withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, 3_000);
    }
    context.settings().tuning().channel().accept(builder);
    if (needsOwnLoops && ownLoops == null) {
      ownLoops = EventLoops.one("rondo-loop");
      builder.eventLoopGroup(ownLoops).channelType(NioSocketChannel.class, InetSocketAddress.class);
    }
    return new ChannelSetup(builder, ownLoops);
  }

  /**
   * Returns a builder that bypasses gRPC's transport registry, which may prefer another transport
   * on the class path.
   */
  private NettyChannelBuilder builder(String target) {
    ChannelCredentials credentials =
        NettyView.observedBy(CredentialBundle.following(context.credentials()));
    HttpProxy proxy = context.settings().proxy();
    if (proxy != null) {
      credentials = ProxyHandshake.before(credentials, proxy);
    }
    return NettyChannelBuilder.forTarget(target, credentials);
  }

  @Override
  public List<SocketAddress> addresses(Endpoint endpoint) throws UnknownHostException {
    return context.hosts().addresses(endpoint);
  }

  @Override
  public boolean hasEndedEventLoop() {
    return sharedLoops != null && sharedLoops.hasEndedLoop();
  }

  @Override
  public void close() {
    if (sharedLoops != null) {
      sharedLoops.close();
    }
  }
}
