package dev.rondo.etcd.naming;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.coordination.ServiceRegistry;
import io.grpc.Server;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Service discovery for grpc-java. It registers gRPC servers in etcd, and installs a name resolver
 * with which channels find those servers. Immutable and thread-safe.
 *
 * <pre>{@code
 * EtcdNaming naming = EtcdNaming.over(etcd, "services/");
 *
 * // in the server
 * RegisteredServer orders = naming.register("orders", server, new ServiceAddress("10.0.0.7", 8080));
 *
 * // in its callers
 * naming.installResolver();
 * ManagedChannel channel = Grpc.newChannelBuilder("etcd:///orders", credentials).build();
 * }</pre>
 */
public final class EtcdNaming {
  /**
   * How long a server keeps serving after it has left the registry. This is longer than a caller's
   * etcd client needs to fail over from a frozen or partitioned member, and so to notice the
   * removal.
   */
  private static final Duration DEFAULT_DRAIN_TIME = Duration.ofSeconds(6);

  private final ServiceRegistry<ServiceAddress> registry;
  private final Duration drainTime;
  private final boolean isRoundRobin;

  private EtcdNaming(
      ServiceRegistry<ServiceAddress> registry, Duration drainTime, boolean isRoundRobin) {
    this.registry = registry;
    this.drainTime = drainTime;
    this.isRoundRobin = isRoundRobin;
  }

  /**
   * Returns an {@code EtcdNaming} for the services that are registered under a key prefix. You
   * remain responsible for closing {@code etcd}.
   *
   * @param root the key prefix, such as {@code services/}. Go clients have no root, so they include
   *     the prefix in the target, as in {@code etcd:///services/orders}. With an empty root,
   *     targets are the same in Java and Go.
   */
  public static EtcdNaming over(Etcd etcd, String root) {
    return over(etcd.coordination().registry(root, ServiceAddress.codec()));
  }

  /**
   * Returns an {@code EtcdNaming} that uses the given registry. Use this method if you need a
   * namespace, or a different time to live (TTL) or grace period.
   */
  public static EtcdNaming over(ServiceRegistry<ServiceAddress> registry) {
    return new EtcdNaming(Objects.requireNonNull(registry, "registry"), DEFAULT_DRAIN_TIME, true);
  }

  /**
   * Returns a copy with a different drain time. This is how long a {@link RegisteredServer} that is
   * being closed keeps serving after it has left the registry, so that callers can notice its
   * removal. The default is 6 s.
   *
   * @throws IllegalArgumentException if {@code drainTime} is negative
   */
  public EtcdNaming withDrainTime(Duration drainTime) {
    if (drainTime.isNegative()) {
      throw new IllegalArgumentException(
          "drainTime must not be negative, but was " + DurationText.of(drainTime));
    }
    return new EtcdNaming(registry, drainTime, isRoundRobin);
  }

  /**
   * Returns a copy whose resolver does or does not supply the load balancing policy {@code
   * round_robin}. By default, it does.
   *
   * <p>If the resolver supplies a policy, gRPC ignores a channel's {@code defaultServiceConfig},
   * including its retries and timeouts. To keep that config, pass false, and set a policy on each
   * channel yourself. A channel without a policy sends all calls to one instance.
   */
  public EtcdNaming withRoundRobin(boolean isRoundRobin) {
    return new EtcdNaming(registry, drainTime, isRoundRobin);
  }

  /**
   * Registers a server under the address that it listens on. Otherwise the same as {@link
   * #register(String, Server, ServiceAddress)}.
   *
   * @throws IllegalArgumentException unless the server listens on exactly one specific IP address;
   *     for example, if it listens on all interfaces
   */
  public RegisteredServer register(String service, Server server) {
    checkRunning(server);
    List<? extends SocketAddress> sockets = server.getListenSockets();
    if (sockets.size() == 1
        && sockets.get(0) instanceof InetSocketAddress socket
        && !socket.getAddress().isAnyLocalAddress()) {
      return register(
          service,
          server,
          new ServiceAddress(socket.getAddress().getHostAddress(), socket.getPort()));
    }
    throw new IllegalArgumentException(
        "the server listens on "
            + sockets
            + ", which is not one specific IP address; pass the ServiceAddress at which callers"
            + " reach the server");
  }

  /**
   * Registers a running server as an instance of a service. The server stays registered until you
   * close the returned handle, which also shuts the server down. This method does not block, and
   * also works while etcd is unreachable.
   *
   * @param address the address at which callers reach the server. Its host and port also serve as
   *     the instance ID.
   * @throws IllegalStateException if the server has not been started, or has been shut down
   */
  public RegisteredServer register(String service, Server server, ServiceAddress address) {
    checkRunning(server);
    return new RegisteredServer(
        server, registry.register(service, address.hostAndPort(), address), drainTime);
  }

  private static void checkRunning(Server server) {
    if (server.isShutdown()) {
      throw new IllegalStateException("cannot register a server that has been shut down");
    }
    try {
      server.getPort();
    } catch (IllegalStateException e) {
      throw new IllegalStateException("start the server before you register it", e);
    }
  }

  /**
   * Installs the resolver for targets such as {@code etcd:///orders}; see {@link
   * #installResolver(String)}.
   */
  public Subscription installResolver() {
    return installResolver("etcd");
  }

  /**
   * Installs a name resolver for the given URI scheme. It applies to all channels that are built in
   * this JVM from now on.
   *
   * <p>If you have already installed a resolver for the same scheme, the new resolver takes its
   * place until you close the new one. Each channel keeps the resolver that it was built with.
   *
   * @param scheme a URI scheme in lower case
   * @return a subscription that removes the resolver and stops its watches when you close it. Close
   *     your channels first.
   * @throws IllegalStateException if another library has registered a resolver for the scheme
   */
  public Subscription installResolver(String scheme) {
    return new ServiceResolverProvider(scheme, registry, isRoundRobin).install();
  }

  @Override
  public String toString() {
    return "EtcdNaming[drainTime="
        + DurationText.of(drainTime)
        + ", roundRobin="
        + isRoundRobin
        + "]";
  }
}
