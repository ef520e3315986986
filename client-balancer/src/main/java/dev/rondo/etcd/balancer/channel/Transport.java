package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Environment;
import io.grpc.ManagedChannelBuilder;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What carries the channels of one connection: sockets, or the network of a simulation. */
interface Transport {
  /**
   * The builder of one channel.
   *
   * @param ownLoops the event loops that end with that channel; null if it has none
   */
  record ChannelSetup(ManagedChannelBuilder<?> builder, @Nullable EventLoopGroup ownLoops) {}

  /** Returns the transport of a connection, which has to close it once. */
  static Transport open(ChannelContext context) {
    Environment environment = context.settings().environment();
    return environment == null ? new NettyTransport(context) : new Simulated(environment);
  }

  /**
   * Sets up a channel.
   *
   * @param settings applies Rondo's settings, which the user's tuning may then change
   * @param needsOwnLoops whether the event loops that channels share have ended or are blocked
   */
  ChannelSetup setUp(
      String target, Consumer<ManagedChannelBuilder<?>> settings, boolean needsOwnLoops);

  /** Returns at least one address, in the order in which they should be tried. May block. */
  List<SocketAddress> addresses(Endpoint endpoint) throws UnknownHostException;

  /** Returns what gRPC has to connect to, for one attempt at one of those addresses. */
  default SocketAddress dial(SocketAddress address) {
    return address;
  }

  /** Returns whether one of the event loops that channels share has ended. */
  boolean hasEndedEventLoop();

  /** Ends what the channels have shared, and waits for that. */
  void close();

  /** The transport of an {@link Environment}. */
  record Simulated(Environment environment) implements Transport {
    @Override
    public ChannelSetup setUp(
        String target, Consumer<ManagedChannelBuilder<?>> settings, boolean needsOwnLoops) {
      ManagedChannelBuilder<?> builder = environment.newChannel(target);
      settings.accept(builder);
      return new ChannelSetup(builder, null);
    }

    @Override
    public List<SocketAddress> addresses(Endpoint endpoint) {
      return environment.lookUp(endpoint);
    }

    @Override
    public SocketAddress dial(SocketAddress address) {
      return environment.dial((InetSocketAddress) address);
    }

    @Override
    public boolean hasEndedEventLoop() {
      return false;
    }

    @Override
    public void close() {}
  }
}
