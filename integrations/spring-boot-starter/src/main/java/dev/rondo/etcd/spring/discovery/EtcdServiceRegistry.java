package dev.rondo.etcd.spring.discovery;

import dev.rondo.etcd.coordination.registry.RegistrationStatus;
import dev.rondo.etcd.coordination.registry.ServiceRegistration;
import dev.rondo.etcd.naming.ServiceAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/**
 * Spring Cloud's {@link ServiceRegistry} for etcd. etcd lists only instances that are in service,
 * so setting the status of an instance registers or deregisters it. Neither operation blocks, and
 * both work while etcd is down.
 */
final class EtcdServiceRegistry implements ServiceRegistry<Registration>, AutoCloseable {
  private static final String UP = "UP";
  private static final String OUT_OF_SERVICE = "OUT_OF_SERVICE";
  private static final String UNKNOWN = "UNKNOWN";

  private final dev.rondo.etcd.coordination.ServiceRegistry<ServiceAddress> registry;
  private final @Nullable ReadyRegistration application; // null without auto-registration

  /**
   * The additional instances that the application has registered explicitly. An entry is removed
   * when its deregistration is complete.
   */
  private final Map<Name, ServiceRegistration<ServiceAddress>> others = new ConcurrentHashMap<>();

  private record Name(String service, String id) {
    static Name of(Registration instance) {
      String id = instance.getInstanceId();
      return new Name(instance.getServiceId(), id != null ? id : addressOf(instance).hostAndPort());
    }
  }

  EtcdServiceRegistry(
      dev.rondo.etcd.coordination.ServiceRegistry<ServiceAddress> registry,
      @Nullable ReadyRegistration application) {
    this.registry = registry;
    this.application = application;
  }

  @Override
  public synchronized void register(@Nullable Registration instance) {
    Objects.requireNonNull(instance, "registration");
    if (application != null && instance instanceof OwnRegistration) {
      application.setInService(true);
      return;
    }
    Name name = Name.of(instance);
    ServiceRegistration<ServiceAddress> known = others.get(name);
    if (known != null && isWanted(known)) {
      known.update(addressOf(instance));
    } else {
      add(name, addressOf(instance));
    }
  }

  private void add(Name name, ServiceAddress address) {
    var added = registry.register(name.service(), name.id(), address);
    others.put(name, added);
    added.onStatusChange(
        status -> {
          if (status.state() == RegistrationStatus.State.LEFT) {
            others.remove(name, added);
          }
        });
  }

  private static boolean isWanted(ServiceRegistration<?> registration) {
    return switch (registration.status().state()) {
      case PENDING, REGISTERED, TAKEN -> true;
      case LEAVING, LEFT, CLOSED -> false;
    };
  }

  private static ServiceAddress addressOf(Registration instance) {
    Map<String, String> metadata =
        new HashMap<>(Objects.requireNonNullElse(instance.getMetadata(), Map.of()));
    if (instance.isSecure()) {
      metadata.put(EtcdServiceInstance.SECURE, "true");
    }
    return new ServiceAddress(instance.getHost(), instance.getPort(), metadata);
  }

  @Override
  public synchronized void deregister(@Nullable Registration instance) {
    Objects.requireNonNull(instance, "registration");
    if (application != null && instance instanceof OwnRegistration) {
      application.setInService(false);
    } else {
      find(instance).ifPresent(ServiceRegistration::leave);
    }
  }

  private Optional<ServiceRegistration<ServiceAddress>> find(Registration instance) {
    return application != null && instance instanceof OwnRegistration
        ? application.current()
        : Optional.ofNullable(others.get(Name.of(instance)));
  }

  @Override
  public void setStatus(Registration instance, String status) {
    switch (status.toUpperCase(Locale.ROOT)) {
      case UP -> register(instance);
      case OUT_OF_SERVICE -> deregister(instance);
      default -> throw new IllegalArgumentException("status must be UP or OUT_OF_SERVICE");
    }
  }

  /**
   * Returns the status that etcd has confirmed, as a string: {@code UP}, {@code OUT_OF_SERVICE} or
   * {@code UNKNOWN}.
   */
  @Override
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Spring Cloud's signature
  public <T> T getStatus(Registration instance) {
    return (T) find(instance).map(EtcdServiceRegistry::statusOf).orElse(OUT_OF_SERVICE);
  }

  private static String statusOf(ServiceRegistration<?> registration) {
    return switch (registration.status().state()) {
      case REGISTERED -> UP;
      case LEFT -> OUT_OF_SERVICE;
      case PENDING, TAKEN, LEAVING, CLOSED -> UNKNOWN;
    };
  }

  /**
   * Deregisters the instances that the application has registered explicitly, and waits for etcd to
   * confirm their removal.
   */
  @Override
  public void close() {
    List<ServiceRegistration<ServiceAddress>> all;
    synchronized (this) {
      all = List.copyOf(others.values());
      all.forEach(ServiceRegistration::leave);
    }
    for (ServiceRegistration<ServiceAddress> each : all) {
      each.close();
      if (each.status().state() != RegistrationStatus.State.LEFT) {
        return; // etcd is down, so each remaining instance would wait for a timeout too
      }
    }
  }
}
