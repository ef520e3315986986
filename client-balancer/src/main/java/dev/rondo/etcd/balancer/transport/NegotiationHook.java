package dev.rondo.etcd.balancer.transport;

import io.grpc.ChannelCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyChannelCredentials;
import io.grpc.netty.InternalProtocolNegotiator.ClientFactory;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.netty.channel.ChannelHandler;
import io.netty.util.AsciiString;

/**
 * A hook into the setup of each TCP connection of a gRPC channel. gRPC gives only the channel
 * credentials access to that setup, so the hook is installed by wrapping the credentials.
 */
public interface NegotiationHook {
  /**
   * Returns the first Netty handler for a new connection.
   *
   * @param next the handler that gRPC would use without this hook
   */
  ChannelHandler firstHandler(GrpcHttp2ConnectionHandler grpc, ChannelHandler next);

  /** Returns credentials that behave like {@code credentials}, and also call {@code hook}. */
  static ChannelCredentials add(ChannelCredentials credentials, NegotiationHook hook) {
    return InternalNettyChannelCredentials.create(
        new HookedFactory(InternalNettyChannelCredentials.toNegotiator(credentials), hook));
  }

  record HookedFactory(ClientFactory factory, NegotiationHook hook) implements ClientFactory {
    @Override
    public ProtocolNegotiator newNegotiator() {
      return new HookedNegotiator(factory.newNegotiator(), hook);
    }

    @Override
    public int getDefaultPort() {
      return factory.getDefaultPort();
    }
  }

  record HookedNegotiator(ProtocolNegotiator negotiator, NegotiationHook hook)
      implements ProtocolNegotiator {
    @Override
    public AsciiString scheme() {
      return negotiator.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
      return hook.firstHandler(grpc, negotiator.newHandler(grpc));
    }

    @Override
    public void close() {
      negotiator.close();
    }
  }
}
