package dev.rondo.etcd.spring.shutdown;

import dev.rondo.etcd.Etcd;
import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Waits at shutdown for the tasks that still hold a lock after Spring has destroyed the beans. The
 * wait ends when Spring's shutdown timeout has passed since the context began to close.
 */
final class LastTasks {
  private static final String TIMEOUT = "spring.lifecycle.timeout-per-shutdown-phase";
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30); // as in Spring Boot

  private final ConfigurableApplicationContext context;
  private volatile boolean hasBegun;
  private volatile long closedAt;
  private volatile Duration timeout = DEFAULT_TIMEOUT;

  LastTasks(ConfigurableApplicationContext context) {
    this.context = context;
  }

  /** Call this method when the context begins to close. */
  void begin() {
    closedAt = System.nanoTime();
    timeout = readTimeout();
    hasBegun = true;
  }

  /**
   * Call this method after Spring has destroyed the beans, whose destroy methods may take locks.
   */
  void awaitWhileLocksAreHeld(List<Etcd> clients) {
    if (!hasBegun) { // a failed startup publishes no ContextClosedEvent
      begin();
    }
    // No client may grant a lock during the wait for another client.
    clients.forEach(client -> client.coordination().drainLocks(Duration.ZERO));
    for (Etcd client : clients) {
      client.coordination().drainLocks(timeout.minusNanos(System.nanoTime() - closedAt));
    }
  }

  private Duration readTimeout() {
    try {
      return Binder.get(context.getEnvironment())
          .bind(TIMEOUT, Duration.class)
          .orElseGet(() -> DEFAULT_TIMEOUT);
    } catch (RuntimeException invalid) { // an exception would skip the other listeners
      return DEFAULT_TIMEOUT;
    }
  }
}
