package dev.rondo.etcd.spring.discovery;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.coordination.ServiceRegistry;
import dev.rondo.etcd.coordination.registry.RegistrationStatus;
import dev.rondo.etcd.coordination.registry.ServiceRegistration;
import dev.rondo.etcd.naming.ServiceAddress;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Keeps the application registered in etcd while it is running, is ready for traffic, and has not
 * been taken out of service. At shutdown, it deregisters the application and waits for the drain
 * time before the servers stop, so that callers can notice the removal.
 */
final class ReadyRegistration implements SmartLifecycle {
  private static final Logger log = LoggerFactory.getLogger(ReadyRegistration.class);
  private static final String RESTARTER = "org.springframework.boot.devtools.restart.Restarter";

  private final ServiceRegistry<ServiceAddress> registry;
  private final RegistryProperties properties;
  private final OwnAddress ownAddress;
  private final OwnRegistration own;
  private final ApplicationContext context;
  private final AtomicBoolean isAnnounced = new AtomicBoolean();
  private final AtomicBoolean hasWarnedOfLoopback = new AtomicBoolean();

  // Guarded by this.
  private boolean isRunning;
  private boolean isReady;
  private boolean isInService = true;
  private boolean isWanted; // running, ready and in service
  private @Nullable ServiceRegistration<ServiceAddress>
      registration; // the latest one, which may already be deregistered

  ReadyRegistration(
      ServiceRegistry<ServiceAddress> registry,
      RegistryProperties properties,
      OwnAddress ownAddress,
      ApplicationContext context) {
    this.registry = registry;
    this.properties = properties;
    this.ownAddress = ownAddress;
    this.own = new OwnRegistration(properties, ownAddress, context.getEnvironment());
    this.context = context;
  }

  OwnRegistration own() {
    return own;
  }

  @Override
  public synchronized void start() {
    isRunning = true;
    follow();
  }

  @EventListener
  synchronized void onReadiness(AvailabilityChangeEvent<ReadinessState> event) {
    if (!isFromChildContext(event)) {
      isReady = event.getState() == ReadinessState.ACCEPTING_TRAFFIC;
      follow();
    }
  }

  /**
   * Takes the application out of service, or puts it back, at an operator's request. A change of
   * readiness does not override this choice.
   */
  synchronized void setInService(boolean isInService) {
    this.isInService = isInService;
    follow();
  }

  synchronized Optional<ServiceRegistration<ServiceAddress>> current() {
    return Optional.ofNullable(registration);
  }

  private void follow() {
    boolean wasWanted = isWanted;
    isWanted = isRunning && isReady && isInService;
    if (isWanted && !wasWanted) {
      register();
    } else if (!isWanted && registration != null) {
      registration.leave();
    }
  }

  /**
   * Returns whether the event comes from a child context. The contexts of load balancers and of the
   * management server forward their events to the parent.
   */
  private boolean isFromChildContext(ApplicationEvent event) {
    return event.getSource() instanceof ApplicationContext source && !source.equals(context);
  }

  private void register() {
    if (own.service().isEmpty()) {
      log.warn("not registering in etcd, because spring.application.name is not set");
      return;
    }
    var isProvisional = new AtomicBoolean(ownAddress.isProvisional());
    EtcdServiceInstance instance = own.resolve().orElse(null);
    if (instance == null) {
      log.info(
          "not registering in etcd, because the application has no web or gRPC server, and {}.port"
              + " is not set",
          RegistryProperties.PREFIX);
      return;
    }
    ServiceRegistration<ServiceAddress> added =
        RegistryProperties.checked(
            () -> registry.register(instance.service(), instance.id(), instance.address()));
    registration = added;
    AtomicReference<RegistrationStatus.State> logged = new AtomicReference<>();
    added.onStatusChange(
        status -> {
          RegistrationStatus.State state = status.state();
          if (logged.getAndSet(state) != state) {
            log.info("the registration of {} in etcd is {}", instance.address(), state);
          }
          if (state != RegistrationStatus.State.PENDING
              && isProvisional.getAndSet(false)
              && replaceIfOutdated(added, instance)) {
            return;
          }
          if (state == RegistrationStatus.State.REGISTERED) {
            warnIfLoopback(instance.address());
            announce();
          }
        });
  }

  /**
   * Registers the application again if the connection to etcd has revealed a better address than
   * the one that was chosen without a connection. Returns whether it has done so.
   */
  private synchronized boolean replaceIfOutdated(
      ServiceRegistration<ServiceAddress> first, EtcdServiceInstance instance) {
    if (!isWanted
        || !first.equals(registration)
        || own.resolve().orElse(instance).equals(instance)) {
      return false;
    }
    first.leave();
    register();
    return true;
  }

  private void warnIfLoopback(ServiceAddress address) {
    if (ownAddress.isUnreachableForOthers(address)
        && hasWarnedOfLoopback.compareAndSet(false, true)) {
      log.warn(
          "the application is registered at the loopback address {}, although etcd is not on"
              + " loopback. Callers on other machines would call themselves; check server.address"
              + " and {}.host",
          address,
          RegistryProperties.PREFIX);
    }
  }

  /**
   * Publishes the {@link InstanceRegisteredEvent}, at most once. If another starter provides the
   * {@code Registration} bean, publishing the event is left to that starter.
   */
  private void announce() {
    if (isRunning() && isAnnounced.compareAndSet(false, true)) {
      context
          .getBeanProvider(OwnRegistration.class)
          .ifAvailable(bean -> context.publishEvent(new InstanceRegisteredEvent<>(this, bean)));
    }
  }

  /**
   * Deregisters and drains as soon as the context begins to close. Waiting for Spring to call
   * {@link #stop} would be too late: Spring shuts executors down on this event, and stops its gRPC
   * server in the same lifecycle phase as this bean.
   */
  @EventListener
  @Order(Ordered.HIGHEST_PRECEDENCE)
  void onClose(ContextClosedEvent event) {
    if (!isFromChildContext(event)) {
      stop();
    }
  }

  @Override
  public void stop() {
    ServiceRegistration<ServiceAddress> last;
    synchronized (this) {
      isRunning = false;
      follow();
      last = registration;
      registration = null;
    }
    if (last != null) {
      leaveAndDrain(last);
    }
  }

  private void leaveAndDrain(ServiceRegistration<ServiceAddress> last) {
    last.close();
    if (isRestartByDevtools()) {
      return;
    }
    log.info(
        "serving for another {} ({}.drain-time), so that callers can switch to other instances",
        DurationText.of(properties.drainTime()),
        RegistryProperties.PREFIX);
    try {
      Thread.sleep(properties.drainTime().toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns whether Spring Boot DevTools is restarting the application. DevTools closes the context
   * in the normal way, so only the call stack reveals a restart.
   */
  private static boolean isRestartByDevtools() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(RESTARTER)));
  }

  @Override
  public synchronized boolean isRunning() {
    return isRunning;
  }

  /**
   * Keeps the application registered while a test's context is paused, because the web server keeps
   * running then too.
   */
  @Override
  public boolean isPauseable() {
    return false;
  }
}
