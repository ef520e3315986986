package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import io.grpc.Attributes;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import java.net.SocketAddress;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC name resolver that returns the current endpoints of a {@code Connection}, whether they
 * were configured or discovered. It is registered with a single channel, not globally.
 *
 * <p>The resolver does no DNS lookups. It passes the endpoints to {@link EndpointBalancer} as an
 * attribute instead of as addresses, because each connector looks up its host again whenever it
 * connects.
 */
final class EndpointResolverProvider extends NameResolverProvider {
  static final Attributes.Key<List<Endpoint>> ENDPOINTS =
      Attributes.Key.create("dev.rondo.etcd.endpoints");

  private final Supplier<List<Endpoint>> endpoints;

  EndpointResolverProvider(Supplier<List<Endpoint>> endpoints) {
    this.endpoints = endpoints;
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    return new EndpointResolver();
  }

  @Override
  public String getDefaultScheme() {
    return "rondo";
  }

  /**
   * Returns an empty set, because the socket addresses come from the connectors, not from this
   * resolver.
   */
  @Override
  public Collection<Class<? extends SocketAddress>> getProducedSocketAddressTypes() {
    return Set.of();
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return 5;
  }

  private final class EndpointResolver extends NameResolver {
    private @Nullable Listener2 listener; // only used in gRPC's synchronization context

    @Override
    public String getServiceAuthority() {
      return "etcd"; // unused, because each endpoint has its own authority
    }

    @Override
    public void start(Listener2 listener) {
      this.listener = listener;
      refresh();
    }

    /**
     * Delivers the current endpoints to gRPC. gRPC also calls this whenever a connection is lost.
     */
    @Override
    public void refresh() {
      if (listener != null) {
        Attributes found = Attributes.newBuilder().set(ENDPOINTS, endpoints.get()).build();
        listener.onResult2(ResolutionResult.newBuilder().setAttributes(found).build());
      }
    }

    @Override
    public void shutdown() {}
  }
}
