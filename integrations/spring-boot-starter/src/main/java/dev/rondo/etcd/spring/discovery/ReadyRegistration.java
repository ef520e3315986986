package dev.rondo.etcd.spring.discovery;

import dev.rondo.etcd.coordination.ServiceRegistry;
import dev.rondo.etcd.coordination.registry.RegistrationStatus;
import dev.rondo.etcd.coordination.registry.ServiceRegistration;
import dev.rondo.etcd.naming.ServiceAddress;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Keeps the application registered while it is running and ready. Before its servers stop, it
 * leaves and waits for the drain time.
 */
final class ReadyRegistration implements SmartLifecycle {
  private static final Logger log = LoggerFactory.getLogger(ReadyRegistration.class);

  private final ServiceRegistry<ServiceAddress> registry;
  private final RegistryProperties properties;
  private final OwnAddress ownAddress;
  private final ApplicationContext context;

  // Guarded by this.
  private boolean isRunning;
  private boolean isReady;
  private @Nullable ServiceRegistration<ServiceAddress>
      registration; // the last one, which may have left

  ReadyRegistration(
      ServiceRegistry<ServiceAddress> registry,
      RegistryProperties properties,
      OwnAddress ownAddress,
      ApplicationContext context) {
    this.registry = registry;
    this.properties = properties;
    this.ownAddress = ownAddress;
    this.context = context;
  }

  @Override
  public synchronized void start() {
    if (!isRunning && isReady) {
      register();
    }
    isRunning = true;
  }

  @EventListener
  synchronized void onReadiness(AvailabilityChangeEvent<ReadinessState> event) {
    boolean isAccepting = event.getState() == ReadinessState.ACCEPTING_TRAFFIC;
    if (isAccepting == isReady || isOfAChild(event)) {
      return;
    }
    isReady = isAccepting;
    if (isReady && isRunning) {
      register();
    } else if (registration != null) {
      registration.leave();
    }
  }

  /** The contexts of load balancers and of the management server pass their events on. */
  private boolean isOfAChild(ApplicationEvent event) {
    return event.getSource() instanceof ApplicationContext source && !source.equals(context);
  }

  private void register() {
    String service =
        properties.service() != null
            ? properties.service()
            : context.getEnvironment().getProperty("spring.application.name");
    if (service == null) {
      log.warn("not registering in etcd, because spring.application.name is not set");
      return;
    }
    ServiceAddress address = RegistryProperties.checked(ownAddress::find).orElse(null);
    if (address == null) {
      log.info(
          "not registering in etcd, because there is no server, and {}.port is not set",
          RegistryProperties.PREFIX);
      return;
    }
    String id = Objects.requireNonNullElse(properties.instanceId(), address.hostAndPort());
    registration = RegistryProperties.checked(() -> registry.register(service, id, address));
    AtomicReference<RegistrationStatus.State> logged = new AtomicReference<>();
    registration.onStatusChange(
        status -> {
          if (logged.getAndSet(status.state()) != status.state()) {
            log.info("the registration of {} in etcd is {}", address, status.state());
          }
        });
  }

  /**
   * Spring stops its gRPC server in the same phase as this bean, and shuts executors down on this
   * event. So it is not enough to wait for {@link #stop}.
   */
  @EventListener
  @Order(Ordered.HIGHEST_PRECEDENCE)
  void onClose(ContextClosedEvent event) {
    if (!isOfAChild(event)) {
      stop();
    }
  }

  @Override
  public void stop() {
    ServiceRegistration<ServiceAddress> last;
    synchronized (this) {
      isRunning = false;
      last = registration;
      registration = null;
    }
    if (last != null) {
      leaveAndDrain(last);
    }
  }

  private void leaveAndDrain(ServiceRegistration<ServiceAddress> last) {
    last.close();
    log.info(
        "serving for another {} ms, until all callers have moved on",
        properties.drainTime().toMillis());
    try {
      Thread.sleep(properties.drainTime().toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public synchronized boolean isRunning() {
    return isRunning;
  }

  /** The web server goes on too while a test's context is paused. */
  @Override
  public boolean isPauseable() {
    return false;
  }
}
