package dev.rondo.etcd.spring.discovery;

import dev.rondo.etcd.naming.ServiceAddress;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.core.env.Environment;

/**
 * The Spring Cloud {@link Registration} that describes this application. Beans can inject it before
 * the server has a port. Until then, it returns only the values that are already known, and the
 * port is 0.
 */
final class OwnRegistration implements Registration {
  private final RegistryProperties properties;
  private final OwnAddress address;
  private final Environment environment;
  private volatile @Nullable EtcdServiceInstance last; // the most recently registered values

  OwnRegistration(RegistryProperties properties, OwnAddress address, Environment environment) {
    this.properties = properties;
    this.address = address;
    this.environment = environment;
  }

  Optional<String> service() {
    return Optional.ofNullable(properties.service())
        .or(() -> Optional.ofNullable(environment.getProperty("spring.application.name")));
  }

  /**
   * Determines the address again and remembers the result. Returns empty if the application has no
   * port.
   */
  Optional<EtcdServiceInstance> resolve() {
    Optional<EtcdServiceInstance> found = find();
    last = found.orElse(null);
    return found;
  }

  private Optional<EtcdServiceInstance> find() {
    return RegistryProperties.checked(address::find).map(this::instanceAt);
  }

  private EtcdServiceInstance instanceAt(ServiceAddress found) {
    String id = Objects.requireNonNullElse(properties.instanceId(), found.hostAndPort());
    return new EtcdServiceInstance(getServiceId(), id, found);
  }

  private Optional<EtcdServiceInstance> instance() {
    return Optional.ofNullable(last).or(this::find);
  }

  /**
   * Returns the service name. An application without a name is not registered, and gets Spring
   * Cloud's default name here.
   */
  @Override
  public String getServiceId() {
    return service().orElse("application");
  }

  @Override
  public @Nullable String getInstanceId() {
    return instance().map(EtcdServiceInstance::id).orElse(properties.instanceId());
  }

  @Override
  public String getHost() {
    return instance()
        .map(EtcdServiceInstance::getHost)
        .orElseGet(() -> RegistryProperties.checked(address::expectedHost));
  }

  @Override
  public int getPort() {
    return instance().map(EtcdServiceInstance::getPort).orElse(0);
  }

  @Override
  public boolean isSecure() {
    return Boolean.parseBoolean(getMetadata().get(EtcdServiceInstance.SECURE));
  }

  @Override
  public URI getUri() {
    return instance()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "the application has no URI, because no server has started yet"
                        + " and rondo.etcd.registry.port is not set"))
        .getUri();
  }

  @Override
  public Map<String, String> getMetadata() {
    return instance()
        .map(EtcdServiceInstance::getMetadata)
        .orElseGet(() -> Map.copyOf(properties.metadata()));
  }

  @Override
  public String toString() {
    return "OwnRegistration[" + getServiceId() + "]";
  }
}
