package dev.rondo.etcd.naming;

import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.coordination.ServiceRegistry;
import dev.rondo.etcd.coordination.registry.ServiceDirectory;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates the gRPC name resolvers for one URI scheme.
 *
 * <p>The provider keeps one {@link ServiceDirectory} (a local view of the instances) open for each
 * target, and shares it among resolvers. gRPC shuts down the resolver of an idle channel, and etcd
 * may be unreachable when the channel becomes active and needs a new resolver.
 */
final class ServiceResolverProvider extends NameResolverProvider {
  /**
   * Lower than the priority of gRPC's {@code dns} provider, so that {@code dns} remains the default
   * for targets without a scheme.
   */
  private static final int PRIORITY = 4;

  private static final NameResolverRegistry GRPC = NameResolverRegistry.getDefaultRegistry();

  /**
   * All installed providers, newest first. Only the newest provider for each scheme is registered
   * with gRPC. Guarded by its own lock.
   */
  private static final Deque<ServiceResolverProvider> INSTALLED = new ArrayDeque<>();

  private final String scheme;
  private final ServiceRegistry<ServiceAddress> registry;
  private final boolean isRoundRobin;
  private final Map<String, ServiceDirectory<ServiceAddress>> directories =
      new ConcurrentHashMap<>();
  private volatile boolean isRemoved;

  ServiceResolverProvider(
      String scheme, ServiceRegistry<ServiceAddress> registry, boolean isRoundRobin) {
    if (!scheme.matches("[a-z][a-z0-9+.-]*")) {
      throw new IllegalArgumentException(
          "scheme must be a valid URI scheme in lower case, but was \"" + scheme + '"');
    }
    this.scheme = scheme;
    this.registry = registry;
    this.isRoundRobin = isRoundRobin;
  }

  Subscription install() {
    synchronized (INSTALLED) {
      NameResolverProvider other = GRPC.getProviderForScheme(scheme);
      if (other != null && !INSTALLED.contains(other)) {
        throw new IllegalStateException(
            "the scheme "
                + scheme
                + " belongs to "
                + other.getClass().getName()
                + "; pass a different scheme to installResolver");
      }
      INSTALLED.addFirst(this);
      GRPC.register(this);
      if (other != null) {
        GRPC.deregister(other);
      }
    }
    return this::remove;
  }

  private void remove() {
    synchronized (INSTALLED) {
      INSTALLED.remove(this);
      INSTALLED.stream()
          .filter(other -> other.scheme.equals(scheme))
          .findFirst()
          .ifPresent(GRPC::register);
      GRPC.deregister(this);
    }
    isRemoved = true;
    directories.values().forEach(ServiceDirectory::close);
  }

  @Override
  public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
    if (!scheme.equalsIgnoreCase(target.getScheme())) {
      return null;
    }
    String service = serviceOf(target);
    ServiceDirectory<ServiceAddress> directory =
        directories.computeIfAbsent(service, registry::directory);
    if (isRemoved) {
      directory.close();
    }
    return new ServiceResolver(registry.root(), service, directory, isRoundRobin, args);
  }

  private String serviceOf(URI target) {
    if (target.getRawAuthority() != null
        || target.getRawQuery() != null
        || target.getRawFragment() != null) {
      throw new IllegalArgumentException(
          "a target must be "
              + scheme
              + ":///service, with three slashes, and without '?' and '#'");
    }
    return target.isOpaque() ? target.getSchemeSpecificPart() : target.getPath().substring(1);
  }

  @Override
  public String getDefaultScheme() {
    return scheme;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return PRIORITY;
  }
}
