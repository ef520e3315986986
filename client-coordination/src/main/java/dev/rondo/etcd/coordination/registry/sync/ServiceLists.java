package dev.rondo.etcd.coordination.registry.sync;

import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.internal.runtime.LatestValue;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.balancer.observer.RedactedException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Holds the instance lists that a directory shows to the application, and notifies their listeners.
 * Only the directory's task loop writes the lists. Any thread may read them and subscribe.
 */
final class ServiceLists<T> {
  private final TaskLoop tasks;
  private final Map<String, Map<String, T>> lists = new ConcurrentHashMap<>(); // no empty lists
  private final Map<String, Set<LatestValue<Map<String, T>>>> listeners =
      new HashMap<>(); // task loop only
  private final LatestValue<List<String>> names = new LatestValue<>();
  private boolean areNamesScheduled; // task loop only
  private boolean isClosed; // task loop only
  private volatile boolean isLoaded;

  ServiceLists(TaskLoop tasks) {
    this.tasks = tasks;
  }

  boolean isLoaded() {
    return isLoaded;
  }

  List<String> services() {
    return lists.keySet().stream().sorted().toList();
  }

  Map<String, T> instances(String service) {
    return lists.getOrDefault(Objects.requireNonNull(service, "service"), Map.of());
  }

  void set(String service, Map<String, T> instances) {
    boolean wasListed = lists.containsKey(service);
    lists.compute(service, (name, before) -> instances.isEmpty() ? null : instances);
    notifyListeners(service);
    if (wasListed != lists.containsKey(service)) {
      scheduleNames();
    }
  }

  /**
   * Marks the initial load as complete, and notifies the listeners. After this call, a service
   * without a list is known to have no instances.
   */
  void loaded() {
    isLoaded = true;
    listeners.keySet().forEach(this::notifyListeners);
    scheduleNames();
  }

  /**
   * Publishes the service names in a later task, so that they are sorted only once for a whole
   * batch of changes.
   */
  private void scheduleNames() {
    if (isLoaded && !areNamesScheduled) {
      areNamesScheduled = true;
      tasks.execute(this::publishNames);
    }
  }

  private void publishNames() {
    areNamesScheduled = false;
    if (!isClosed) {
      names.set(services());
    }
  }

  /**
   * Drops the listeners, so that a grace period that ends after the directory has ended does not
   * notify them.
   */
  void close() {
    listeners.clear();
    isClosed = true;
  }

  private void notifyListeners(String service) {
    if (isLoaded) {
      listeners.getOrDefault(service, Set.of()).forEach(latest -> latest.set(instances(service)));
    }
  }

  Subscription subscribeToNames(Consumer<List<String>> listener, Executor executor) {
    return names.subscribe(listener, executor, RedactedException::forLog);
  }

  Subscription subscribe(String service, Consumer<Map<String, T>> listener, Executor executor) {
    LatestValue<Map<String, T>> latest = new LatestValue<>();
    Subscription subscription = latest.subscribe(listener, executor, RedactedException::forLog);
    tasks.execute(
        () -> {
          listeners.computeIfAbsent(service, name -> new LinkedHashSet<>()).add(latest);
          notifyListeners(service);
        });
    return () -> {
      subscription.close();
      tasks.execute(
          () ->
              listeners.computeIfPresent(
                  service, (name, all) -> all.remove(latest) && all.isEmpty() ? null : all));
    };
  }
}
