package dev.rondo.etcd.spring.discovery;

import dev.rondo.etcd.naming.ServiceAddress;
import io.grpc.Server;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;

/**
 * Determines the host, port and metadata with which this application registers. Unless the port is
 * configured, it is known only after a web or gRPC server has started.
 */
final class OwnAddress implements SmartInitializingSingleton {
  /**
   * The metadata key for Actuator's port. Spring Boot Admin reads this key, and Eureka's starter
   * writes it too.
   */
  private static final String MANAGEMENT_PORT = "management.port";

  /** Matches the text of a loopback host. Names are not resolved, because callers resolve them. */
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost\\.?|127(\\.\\d+){3}|[0:]*:0*1(%.*)?");

  private final RegistryProperties properties;
  private final ApplicationContext context;
  private final MachineAddress machine;
  private final List<Server> grpcServers = new CopyOnWriteArrayList<>(); // those that are not beans
  private volatile boolean areBeansCreated;

  OwnAddress(RegistryProperties properties, MachineAddress machine, ApplicationContext context) {
    this.properties = properties;
    this.machine = machine;
    this.context = context;
  }

  /**
   * Allows the lookup of gRPC server beans from here on. An earlier lookup could create a circular
   * dependency with the bean that is asking for the address.
   */
  @Override
  public void afterSingletonsInstantiated() {
    areBeansCreated = true;
  }

  void grpcServerStarted(Server server) {
    grpcServers.add(server);
  }

  /**
   * Returns the address, or empty if the application has no running server and no port is
   * configured.
   */
  Optional<ServiceAddress> find() {
    Binder binder = Binder.get(context.getEnvironment());
    Optional<InetSocketAddress> web = webSocket(binder);
    Optional<InetSocketAddress> socket = web.or(this::grpcSocket);
    Map<String, String> metadata = new HashMap<>(properties.metadata());
    if (web.isPresent() && hasTls(binder)) {
      metadata.putIfAbsent(EtcdServiceInstance.SECURE, "true");
    }
    managementPort().ifPresent(port -> metadata.putIfAbsent(MANAGEMENT_PORT, port.toString()));
    return Optional.ofNullable(properties.port())
        .or(() -> socket.map(InetSocketAddress::getPort))
        .map(port -> new ServiceAddress(host(socket), port, metadata));
  }

  /** Returns the best guess for the host, for use before a server has started. */
  String expectedHost() {
    return host(Optional.of(webSocketAt(0, Binder.get(context.getEnvironment()))));
  }

  private Optional<InetSocketAddress> webSocket(Binder binder) {
    int port = localPort("server");
    return port > 0 ? Optional.of(webSocketAt(port, binder)) : Optional.empty();
  }

  private static InetSocketAddress webSocketAt(int port, Binder binder) {
    return new InetSocketAddress(
        binder.bind("server.address", InetAddress.class).orElse(null), port);
  }

  private Optional<Integer> managementPort() {
    int port = localPort("management");
    return port > 0 && port != localPort("server") ? Optional.of(port) : Optional.empty();
  }

  private int localPort(String server) {
    return context.getEnvironment().getProperty("local." + server + ".port", Integer.class, 0);
  }

  /**
   * Returns whether the web server uses TLS. As in Spring Boot, any {@code server.ssl.*} property
   * turns TLS on, unless {@code server.ssl.enabled} is false.
   */
  private static boolean hasTls(Binder binder) {
    return binder.bind("server.ssl", Bindable.mapOf(String.class, Object.class)).isBound()
        && !Boolean.FALSE.equals(binder.bind("server.ssl.enabled", Boolean.class).orElse(true));
  }

  private Optional<InetSocketAddress> grpcSocket() {
    Stream<Server> beans =
        areBeansCreated ? context.getBeanProvider(Server.class).orderedStream() : Stream.empty();
    return Stream.concat(grpcServers.stream(), beans)
        .flatMap(server -> socketsOf(server).stream())
        .filter(InetSocketAddress.class::isInstance)
        .map(InetSocketAddress.class::cast)
        .findFirst();
  }

  private static List<? extends SocketAddress> socketsOf(Server server) {
    try {
      return server.getListenSockets();
    } catch (IllegalStateException notRunning) {
      return List.of();
    }
  }

  /** Returns whether the result of {@link #find} may change once the client has reached etcd. */
  boolean isProvisional() {
    return !machine.hasReachedEtcd();
  }

  /** Returns whether {@code address} is a loopback address, although etcd is on another machine. */
  boolean isUnreachableForOthers(ServiceAddress address) {
    return LOOPBACK.matcher(address.host()).matches() && machine.isEtcdRemote();
  }

  private String host(Optional<InetSocketAddress> socket) {
    if (properties.host() != null) {
      return properties.host();
    }
    return socket
        .map(InetSocketAddress::getAddress)
        .filter(bound -> !bound.isAnyLocalAddress())
        .or(machine::find)
        .map(InetAddress::getHostAddress)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "host must be set, because the starter cannot find this machine's address"));
  }
}
