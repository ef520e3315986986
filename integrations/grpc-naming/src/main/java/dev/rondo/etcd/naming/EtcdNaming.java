package dev.rondo.etcd.naming;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.coordination.ServiceRegistry;
import io.grpc.Server;
import java.math.BigDecimal;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Registers gRPC servers in etcd, and lets channels find them. Immutable and safe for use by many
 * threads.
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
  /** Longer than a caller needs to leave a frozen or isolated member of etcd. */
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
   * Returns the naming of the services below a root. The caller closes {@code etcd}.
   *
   * @param root such as {@code services/}. Go programs put it before the service, as in {@code
   *     etcd:///services/orders}. With an empty root, targets are the same in both languages
   */
  public static EtcdNaming over(Etcd etcd, String root) {
    return over(etcd.coordination().registry(root, ServiceAddress.codec()));
  }

  /**
   * Returns the naming of a registry, which may have a namespace, or another time to live or grace.
   */
  public static EtcdNaming over(ServiceRegistry<ServiceAddress> registry) {
    return new EtcdNaming(Objects.requireNonNull(registry, "registry"), DEFAULT_DRAIN_TIME, true);
  }

  /**
   * Returns a naming whose servers go on serving for this long after they have left the registry; 6
   * seconds by default.
   */
  public EtcdNaming withDrainTime(Duration drainTime) {
    if (drainTime.isNegative()) {
      throw new IllegalArgumentException(
          "drainTime must not be negative, but was " + format(drainTime));
    }
    return new EtcdNaming(registry, drainTime, isRoundRobin);
  }

  /**
   * Returns a naming whose resolver supplies the policy {@code round_robin}, as it does by default,
   * or does not. gRPC ignores a channel's {@code defaultServiceConfig}, with its retries and
   * timeouts, if the resolver supplies a policy. Otherwise each channel has to name its own, or it
   * sends all calls to one instance.
   */
  public EtcdNaming withRoundRobin(boolean isRoundRobin) {
    return new EtcdNaming(registry, drainTime, isRoundRobin);
  }

  /**
   * Registers a server with the address that it listens on; see {@link #register(String, Server,
   * ServiceAddress)}.
   *
   * @throws IllegalArgumentException if the server listens on all interfaces, or not on an IP
   *     address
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
   * Registers a server until the result is closed, which also shuts the server down. Does not
   * block, and works while etcd is down.
   *
   * @param address where callers reach the server; its host and port are the id of the instance
   * @throws IllegalStateException if the server is not running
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
   * Installs the resolver for all channels of this JVM that are built from now on. It hides an
   * earlier one of the same scheme until it is closed, and channels keep the resolver that they
   * were built with.
   *
   * @param scheme in lower case
   * @return close it after the channels, to remove the resolver and end its watches
   * @throws IllegalStateException if another library has a resolver for the scheme
   */
  public Subscription installResolver(String scheme) {
    return new ServiceResolverProvider(scheme, registry, isRoundRobin).install();
  }

  @Override
  public String toString() {
    return "EtcdNaming[drainTime=" + format(drainTime) + ", roundRobin=" + isRoundRobin + "]";
  }

  /** Formats a duration for a message, for example as {@code 1.5 s} or {@code 200 ms}. */
  static String format(Duration duration) {
    BigDecimal seconds =
        BigDecimal.valueOf(duration.getSeconds()).add(BigDecimal.valueOf(duration.getNano(), 9));
    return duration.isZero() || seconds.abs().compareTo(BigDecimal.ONE) >= 0
        ? seconds.stripTrailingZeros().toPlainString() + " s"
        : seconds.movePointRight(3).stripTrailingZeros().toPlainString() + " ms";
  }
}
