package dev.rondo.etcd.spring.discovery;

import dev.rondo.etcd.api.Subscription;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes a Spring Cloud {@link HeartbeatEvent} with the service names when they are first
 * loaded, and whenever they change. It implements {@link SmartLifecycle} so that no event is
 * published while Spring is creating or destroying the listener beans.
 */
final class HeartbeatPublisher implements SmartLifecycle {
  private final SharedDirectory directory;
  private final ApplicationEventPublisher events;
  private @Nullable Subscription subscription; // guarded by this; null while stopped

  HeartbeatPublisher(SharedDirectory directory, ApplicationEventPublisher events) {
    this.directory = directory;
    this.events = events;
  }

  @Override
  public synchronized void start() {
    if (subscription == null) {
      subscription = directory.onServicesChange(this::publish);
    }
  }

  private void publish(List<String> services) {
    events.publishEvent(new HeartbeatEvent(this, services));
  }

  @Override
  public synchronized void stop() {
    if (subscription != null) {
      subscription.close();
      subscription = null;
    }
  }

  @Override
  public synchronized boolean isRunning() {
    return subscription != null;
  }
}
