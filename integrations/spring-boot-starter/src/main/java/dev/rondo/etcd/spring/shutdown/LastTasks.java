package dev.rondo.etcd.spring.shutdown;

import dev.rondo.etcd.Etcd;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Waits at shutdown for the tasks that still hold a lock after Spring has destroyed the beans. The
 * wait ends when Spring's shutdown timeout has passed since the context began to close.
 */
final class LastTasks {
  private static final String TIMEOUT = "spring.lifecycle.timeout-per-shutdown-phase";
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30); // as in Spring Boot
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

  private final ConfigurableApplicationContext context;
  private final List<ExecutorService> executors = new CopyOnWriteArrayList<>();
  private volatile boolean hasBegun;
  private volatile long closedAt;
  private volatile Duration timeout = Duration.ZERO;

  LastTasks(ConfigurableApplicationContext context) {
    this.context = context;
  }

  /** Call this method when the context begins to close. */
  void begin() {
    closedAt = System.nanoTime();
    timeout = readTimeout();
    hasBegun = true;
    SingletonBeanRegistry beans = context.getBeanFactory();
    for (String name : beans.getSingletonNames()) {
      if (beans.getSingleton(name) instanceof ExecutorService executor) {
        executors.add(executor);
      }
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

  /**
   * Call this method after Spring has destroyed the beans, whose destroy methods may take locks.
   */
  void awaitWhileLocksAreHeld(List<Etcd> clients) {
    if (!hasBegun) { // a failed startup publishes no ContextClosedEvent
      begin();
    }
    // No client may grant a lock during the wait for another client.
    clients.forEach(client -> client.coordination().drainLocks(Duration.ZERO));
    clients.forEach(client -> client.coordination().drainLocks(timeLeft()));
    awaitExecutors(clients);
  }

  /**
   * Waits for the tasks of plain {@link ExecutorService} beans while a lock is still held. The
   * thread that has started the shutdown may have passed its lock to such a task.
   */
  private void awaitExecutors(List<Etcd> clients) {
    try {
      for (ExecutorService executor : executors) {
        while (isDraining(executor) && mayWait(clients) && !isShutdownFromTask()) {
          executor.awaitTermination(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns whether a task in a thread pool has closed the context or called {@code System.exit}.
   * That task cannot end before the shutdown does, and its pool is not known.
   */
  private static boolean isShutdownFromTask() {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(
            thread ->
                thread.getKey().equals(Thread.currentThread())
                    || hasFrame(thread.getValue(), "java.lang.Runtime.exit"))
        .anyMatch(
            thread ->
                hasFrame(thread.getValue(), "java.util.concurrent.ThreadPoolExecutor.runWorker")
                    || hasFrame(thread.getValue(), "java.util.concurrent.ForkJoinPool.runWorker"));
  }

  private static boolean hasFrame(StackTraceElement[] stack, String method) {
    return Stream.of(stack)
        .anyMatch(frame -> method.equals(frame.getClassName() + "." + frame.getMethodName()));
  }

  private static boolean isDraining(ExecutorService executor) {
    try {
      return executor.isShutdown() && !executor.isTerminated();
    } catch (RuntimeException e) { // an executor that an application server manages
      return false;
    }
  }

  private Duration timeLeft() {
    return timeout.minusNanos(System.nanoTime() - closedAt);
  }

  private boolean mayWait(List<Etcd> clients) {
    return timeLeft().compareTo(Duration.ZERO) > 0
        && clients.stream().anyMatch(client -> client.coordination().holdsLocks());
  }
}
