package dev.rondo.etcd.spring.discovery;

import dev.rondo.etcd.api.Subscription;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes a {@link HeartbeatEvent} with the names of the services when they are first known, and
 * when they have changed. It is a lifecycle so that no event arrives while Spring creates or
 * destroys the listeners.
 */
final class HeartbeatPublisher implements SmartLifecycle {
  private final SharedDirectory directory;
  private final ApplicationEventPublisher events;
  private @Nullable Subscription subscription; // guarded by this; null unless it is running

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
