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
 * The properties of registration and discovery. Spring's processor copies these descriptions for
 * IDEs.
 *
 * @param root Prefix of the keys of all services.
 * @param service Name to register under. By default, spring.application.name.
 * @param instanceId Id of this instance, without slashes. By default, its host and port.
 * @param host Host that callers use. By default, the address that the server is bound to, or else
 *     the first one of this machine.
 * @param port Port that callers use. By default, that of the web server, or else of the gRPC
 *     server.
 * @param metadata What callers see besides the address, such as a zone or a weight.
 * @param ttl Time for which a crashed instance stays listed.
 * @param drainTime Time for which the application goes on serving after it has left.
 * @param grace Time for which callers keep the instances of a service that all vanish at once.
 * @param grpcScheme Scheme of the gRPC targets that are resolved in etcd.
 * @param grpcRoundRobin Whether the resolver supplies round_robin, in place of a channel's service
 *     config. By default, only without Spring Boot's gRPC client.
 */
@ConfigurationProperties(RegistryProperties.PREFIX)
record RegistryProperties(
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

  /** An empty value, as from {@code ${ZONE:}}, is not set. Spring does that for other types. */
  RegistryProperties {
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
    // Spring Boot gives its channels round_robin, and a service config that must not be replaced.
    boolean isRoundRobin =
        grpcRoundRobin != null ? grpcRoundRobin : !ClassUtils.isPresent(BOOT_GRPC_CLIENT, null);
    return checked(
        () ->
            EtcdNaming.over(registryOn(etcd))
                .withDrainTime(drainTime)
                .withRoundRobin(isRoundRobin));
  }

  /** Runs code that passes these properties to the client, and reports one that it refuses. */
  static <T> T checked(Supplier<T> code) {
    try {
      return code.get();
    } catch (IllegalArgumentException e) {
      throw new EtcdConfigurationException(PREFIX + ": " + e.getMessage());
    }
  }

  /** Shows no value, because metadata may be secret. */
  @Override
  public String toString() {
    return "RegistryProperties";
  }
}
