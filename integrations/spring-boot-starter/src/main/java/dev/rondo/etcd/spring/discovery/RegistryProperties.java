package dev.rondo.etcd.spring.discovery;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.coordination.ServiceRegistry;
import dev.rondo.etcd.naming.EtcdNaming;
import dev.rondo.etcd.naming.ServiceAddress;
import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.connection.EtcdProperties;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.ClassUtils;

/**
 * The properties for service registration and service discovery. Spring's configuration processor
 * copies the parameter descriptions into the metadata that IDEs show, so they must be plain text.
 *
 * @param root Key prefix under which all services are registered.
 * @param service Service name to register under. Defaults to spring.application.name.
 * @param instanceId Unique ID of this instance, which must not contain slashes. Defaults to the
 *     host and port.
 * @param host Host that callers connect to. Defaults to the server's bind address, or else to the
 *     local address of the connection to etcd.
 * @param port Port that callers connect to. Defaults to the web server's port, or else to the gRPC
 *     server's port.
 * @param metadata Metadata to register with the address, such as a zone or a weight.
 * @param ttl Time to live (TTL) of the registration, which is how long a crashed instance stays
 *     listed.
 * @param drainTime How long the application keeps serving requests at shutdown after it has
 *     deregistered, so that callers can notice that it is gone.
 * @param grace How long this application keeps using the instances of a service if all of them
 *     vanish from etcd at once, for example after a restore from a backup.
 * @param grpcScheme URI scheme of the gRPC targets that are resolved in etcd, as in etcd:///orders.
 * @param grpcRoundRobin Whether to replace the service config of each gRPC channel that is resolved
 *     in etcd with one that selects round_robin. Defaults to false if Spring Boot's gRPC client is
 *     on the class path, and to true otherwise.
 */
@ConfigurationProperties(RegistryProperties.PREFIX)
public record RegistryProperties(
    @DefaultValue(RegistryProperties.ROOT) String root,
    @Nullable String service,
    @Nullable String instanceId,
    @Nullable String host,
    @Nullable Integer port,
    @DefaultValue Map<String, String> metadata,
    @DefaultValue("10s") Duration ttl,
    @DefaultValue("6s") Duration drainTime,
    @DefaultValue("5s") Duration grace,
    @DefaultValue(RegistryProperties.GRPC_SCHEME) String grpcScheme,
    @Nullable Boolean grpcRoundRobin) {
  static final String PREFIX = EtcdProperties.PREFIX + ".registry";
  static final String ROOT = "services/";
  static final String GRPC_SCHEME = "etcd";
  private static final String BOOT_GRPC_CLIENT =
      "org.springframework.boot.grpc.client.autoconfigure.GrpcClientAutoConfiguration";

  /**
   * Treats an empty string, such as the result of {@code ${ZONE:}}, as not set. Spring already does
   * that for other types.
   */
  public RegistryProperties {
    root = root.isEmpty() ? ROOT : root;
    service = EtcdProperties.unlessEmpty(service);
    instanceId = EtcdProperties.unlessEmpty(instanceId);
    host = EtcdProperties.unlessEmpty(host);
    grpcScheme = grpcScheme.isEmpty() ? GRPC_SCHEME : grpcScheme;
    metadata = new HashMap<>(metadata);
    metadata.values().removeIf(String::isEmpty);
  }

  ServiceRegistry<ServiceAddress> registryOn(Etcd etcd) {
    return checked(
        () ->
            etcd.coordination()
                .registry(root, ServiceAddress.codec())
                .withTtl(ttl)
                .withGrace(grace));
  }

  EtcdNaming namingOn(Etcd etcd) {
    // Spring Boot's gRPC channels already use round_robin, and have their own service config, which
    // the resolver must not replace.
    boolean isRoundRobin =
        grpcRoundRobin != null ? grpcRoundRobin : !ClassUtils.isPresent(BOOT_GRPC_CLIENT, null);
    return checked(
        () ->
            EtcdNaming.over(registryOn(etcd))
                .withDrainTime(drainTime)
                .withRoundRobin(isRoundRobin));
  }

  /**
   * Runs code that passes these properties to the client. If the client rejects a value, the
   * exception is converted to an {@link EtcdConfigurationException}.
   */
  static <T> T checked(Supplier<T> code) {
    try {
      return code.get();
    } catch (IllegalArgumentException e) {
      throw new EtcdConfigurationException(PREFIX + ": " + e.getMessage());
    }
  }

  /** Omits all values, because the metadata may contain secrets. */
  @Override
  public String toString() {
    return "RegistryProperties";
  }
}
