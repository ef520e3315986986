package dev.rondo.etcd.spring.shutdown;

import dev.rondo.etcd.Etcd;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Waits at shutdown for the tasks of plain {@link ExecutorService} beans. Spring only calls {@code
 * shutdown()} on such a bean, which neither interrupts the running tasks nor waits for them.
 *
 * <p>To avoid delaying applications whose tasks never end, the wait lasts only while a lock is
 * held, and ends when Spring's shutdown timeout has passed since the context began to close.
 */
final class LastTasks {
  private static final Logger LOG = LoggerFactory.getLogger(LastTasks.class);
  private static final String TIMEOUT = "spring.lifecycle.timeout-per-shutdown-phase";
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30); // as in Spring Boot
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

  private final ConfigurableApplicationContext context;
  private final Map<String, ExecutorService> executors = new ConcurrentHashMap<>();
  private volatile long closedAt;
  private volatile Duration timeout = Duration.ZERO;

  LastTasks(ConfigurableApplicationContext context) {
    this.context = context;
  }

  /** Call this method when the context begins to close. */
  void begin() {
    closedAt = System.nanoTime();
    timeout = readTimeout();
    SingletonBeanRegistry beans = context.getBeanFactory();
    for (String name : beans.getSingletonNames()) {
      if (beans.getSingleton(name) instanceof ExecutorService executor) {
        executors.put(name, executor);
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

  /** Call this method after Spring has destroyed the executor beans. */
  void awaitWhileLocksAreHeld(List<Etcd> clients) {
    try {
      for (var bean : executors.entrySet()) {
        ExecutorService executor = bean.getValue();
        if (isDraining(executor) && mayWait(clients) && !isShutdownFromTask()) {
          LOG.info(
              "Waiting for the tasks of the executor '{}', which may hold etcd locks",
              bean.getKey());
          while (!executor.awaitTermination(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
              && mayWait(clients)) {
            // keep waiting
          }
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

  private boolean mayWait(List<Etcd> clients) {
    return Duration.ofNanos(System.nanoTime() - closedAt).compareTo(timeout) < 0
        && clients.stream().anyMatch(client -> client.coordination().holdsLocks());
  }
}
