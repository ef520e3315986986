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
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.context.ApplicationContext;

/** Finds out where callers reach this application, once its servers have started. */
final class OwnAddress {
  private final RegistryProperties properties;
  private final ApplicationContext context;
  private final List<Server> grpcServers = new CopyOnWriteArrayList<>(); // that are not beans

  OwnAddress(RegistryProperties properties, ApplicationContext context) {
    this.properties = properties;
    this.context = context;
  }

  void grpcServerStarted(Server server) {
    grpcServers.add(server);
  }

  /** Returns the address; empty if the application has no server, and no port is set. */
  Optional<ServiceAddress> find() {
    Binder binder = Binder.get(context.getEnvironment());
    Optional<InetSocketAddress> web = webSocket(binder);
    Optional<InetSocketAddress> socket = web.or(this::grpcSocket);
    Map<String, String> metadata = new HashMap<>(properties.metadata());
    if (web.isPresent() && hasTls(binder)) {
      metadata.putIfAbsent(EtcdServiceInstance.SECURE, "true");
    }
    return Optional.ofNullable(properties.port())
        .or(() -> socket.map(InetSocketAddress::getPort))
        .map(port -> new ServiceAddress(host(socket), port, metadata));
  }

  private Optional<InetSocketAddress> webSocket(Binder binder) {
    int port = context.getEnvironment().getProperty("local.server.port", Integer.class, 0);
    return port > 0
        ? Optional.of(
            new InetSocketAddress(
                binder.bind("server.address", InetAddress.class).orElse(null), port))
        : Optional.empty();
  }

  /** As in Spring Boot, any property of {@code server.ssl} turns it on. */
  private static boolean hasTls(Binder binder) {
    return binder.bind("server.ssl", Bindable.mapOf(String.class, Object.class)).isBound()
        && !Boolean.FALSE.equals(binder.bind("server.ssl.enabled", Boolean.class).orElse(true));
  }

  private Optional<InetSocketAddress> grpcSocket() {
    return Stream.concat(
            grpcServers.stream(), context.getBeanProvider(Server.class).orderedStream())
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

  private String host(Optional<InetSocketAddress> socket) {
    if (properties.host() != null) {
      return properties.host();
    }
    return socket
        .map(InetSocketAddress::getAddress)
        .filter(bound -> !bound.isAnyLocalAddress())
        .or(
            () ->
                Optional.ofNullable(context.getBeanProvider(InetUtils.class).getIfAvailable())
                    .map(InetUtils::findFirstNonLoopbackAddress))
        .map(InetAddress::getHostAddress)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "host must be set, because no address of this machine was found"));
  }
}
