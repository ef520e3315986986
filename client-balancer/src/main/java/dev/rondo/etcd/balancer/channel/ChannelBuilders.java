package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.connect.ChannelContext;
import dev.rondo.etcd.balancer.credentials.CredentialBundle;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Environment;
import dev.rondo.etcd.balancer.transport.EventLoops;
import dev.rondo.etcd.balancer.transport.HttpProxy;
import dev.rondo.etcd.balancer.transport.MessageMemory;
import dev.rondo.etcd.balancer.transport.NettyView;
import dev.rondo.etcd.balancer.transport.ProxyTunnel;
import dev.rondo.etcd.balancer.transport.SharedEventLoops;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates and configures the gRPC channel builders for one {@code Connection}. The channels use
 * TCP, Unix domain sockets or a simulated network.
 */
final class ChannelBuilders {
  private static final String TARGET = "rondo:///etcd";

  /**
   * A configured builder for one channel.
   *
   * @param ownLoops the event loops that belong to this channel alone and must be closed with it,
   *     or null if there are none
   */
  record ChannelSetup(ManagedChannelBuilder<?> builder, @Nullable EventLoopGroup ownLoops) {}

  private final ChannelContext context;
  private final Supplier<List<Endpoint>> endpoints;
  private final @Nullable SharedEventLoops sharedLoops; // null unless the channels use TCP
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

  ChannelBuilders(ChannelContext context, Supplier<List<Endpoint>> endpoints) {
    this.context = context;
    this.endpoints = endpoints;
    boolean isTcp = context.settings().environment() == null && !context.scheme().isSocketFile();
    this.sharedLoops = isTcp ? SharedEventLoops.open() : null;
  }

  /**
   * Configures a builder with Rondo's settings, and then applies the application's {@code
   * GrpcTuning}, which may override them.
   *
   * @param needsOwnLoops whether the channel needs its own event loop, because the shared event
   *     loops have terminated or are blocked
   */
  ChannelSetup setUp(boolean needsOwnLoops) {
    Environment simulated = context.settings().environment();
    if (simulated != null) {
      ManagedChannelBuilder<?> builder = simulated.newChannel(TARGET);
      configure(builder);
      return new ChannelSetup(builder, null);
    }
    NettyChannelBuilder builder = nettyBuilder();
    configure(builder);
    MessageMemory.configure(builder);
    ClosedStreamLog.turnOff();
    EventLoopGroup ownLoops = null;
    if (sharedLoops == null) {
      ownLoops = EventLoops.one("rondo-socket-file", loader);
      builder
          .eventLoopGroup(ownLoops)
          .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
          .withOption(ChannelOption.SO_KEEPALIVE, null); // unset gRPC's default, or Netty warns
    } else {
      sharedLoops.addTo(builder);
      int connectMillis = Math.toIntExact(context.settings().connectTimeout().toMillis());
      builder.withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMillis);
    }
    context.settings().tuning().channel().accept(builder);
    if (needsOwnLoops && ownLoops == null) {
      ownLoops = EventLoops.one("rondo-loop", loader);
      builder.eventLoopGroup(ownLoops).channelType(NioSocketChannel.class, InetSocketAddress.class);
    }
    return new ChannelSetup(builder, ownLoops);
  }

  /**
   * Returns a builder that bypasses gRPC's transport registry, which may prefer another transport
   * on the class path.
   */
  private NettyChannelBuilder nettyBuilder() {
    ChannelCredentials credentials =
        NettyView.observedBy(CredentialBundle.following(context.credentials()));
    HttpProxy proxy = context.settings().proxy();
    if (proxy != null) {
      credentials = ProxyTunnel.before(credentials, proxy);
    }
    return NettyChannelBuilder.forTarget(TARGET, credentials);
  }

  @SuppressWarnings("deprecation") // nameResolverFactory has no replacement before gRPC 1.83
  private void configure(ManagedChannelBuilder<?> builder) {
    builder
        .nameResolverFactory(new EndpointResolverProvider(endpoints))
        .userAgent(context.settings().userAgent())
        .disableServiceConfigLookUp()
        .disableRetry() // Rondo retries (see RetryRules); gRPC's retry layer costs 1.4 kB per call
        .directExecutor() // Rondo's listeners never block; blocking code has its own executor
        .offloadExecutor(context.blockingExecutor())
        .idleTimeout(Integer.MAX_VALUE, TimeUnit.DAYS) // endpoints stay connected between calls
        .maxInboundMessageSize(context.settings().maxResponseBytes());
  }

  /** Returns whether one of the shared event loops has terminated. */
  boolean hasEndedEventLoop() {
    return sharedLoops != null && sharedLoops.hasEndedLoop();
  }

  /**
   * Releases the shared event loops. If no other {@code Connection} uses them, waits for them to
   * terminate. Must be called only once.
   */
  void close() {
    if (sharedLoops != null) {
      sharedLoops.close();
    }
  }
}
