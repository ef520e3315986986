package dev.rondo.etcd.balancer.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.EquivalentAddressGroup;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolver;
import io.grpc.Server;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

class NettyViewTest {
  private final NettyView view = new NettyView();

  @Test
  void stillDescribesTheFirstConnectionAfterGrpcHasTriedToReconnect() throws IOException {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .maxConcurrentCallsPerConnection(7)
            .build()
            .start();
    ManagedChannel channel = observedChannelTo(server);
    try {
      connectUntil(channel, ConnectivityState.READY);

      server.shutdown();
      connectUntil(channel, ConnectivityState.TRANSIENT_FAILURE);

      assertThat(view.hasReceivedGoAway()).isTrue();
      assertThat(view.maxStreams()).isEqualTo(7);
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  private static void connectUntil(ManagedChannel channel, ConnectivityState state) {
    await().until(() -> channel.getState(/* requestConnection= */ true) == state);
  }

  @SuppressWarnings("deprecation") // the alternative is to register the resolver for the whole JVM
  private ManagedChannel observedChannelTo(Server server) {
    Attributes attributes = view.addTo(Attributes.newBuilder()).build();
    return NettyChannelBuilder.forTarget(
            "fixed:///server", NettyView.observedBy(InsecureChannelCredentials.create()))
        .nameResolverFactory(
            new FixedAddress(
                new EquivalentAddressGroup(server.getListenSockets().get(0), attributes)))
        .build();
  }

  /** Resolves every target to one address, including the attributes of that address. */
  private static final class FixedAddress extends NameResolver.Factory {
    private final EquivalentAddressGroup address;

    FixedAddress(EquivalentAddressGroup address) {
      this.address = address;
    }

    @Override
    public String getDefaultScheme() {
      return "fixed";
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
      return new NameResolver() {
        @Override
        public String getServiceAuthority() {
          return "server";
        }

        @Override
        public void start(Listener2 listener) {
          StatusOr<List<EquivalentAddressGroup>> found = StatusOr.fromValue(List.of(address));
          listener.onResult(ResolutionResult.newBuilder().setAddressesOrError(found).build());
        }

        @Override
        public void shutdown() {}
      };
    }
  }
}
