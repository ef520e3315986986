package dev.rondo.etcd.spring.shutdown;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.spring.EtcdBuilderCustomizer;
import dev.rondo.etcd.spring.EtcdConnectionDetails;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Declares dependencies between beans, so that Spring runs a destruction callback at the right
 * time: after it has destroyed the beans that may use a client, and before it destroys the beans
 * that a client needs, such as an SSH tunnel or an embedded server.
 *
 * <p>An executor may be on both sides. It counts as a user of the client, because its tasks may
 * hold locks, whereas the client falls back to its own threads if its executor has shut down.
 */
final class DestructionOrder {
  private final ConfigurableListableBeanFactory beans;

  DestructionOrder(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  /**
   * Declares the dependencies.
   *
   * @param closedByCallback the beans whose {@code close()} is left to the callback
   */
  void arrangeAround(String callback, Set<String> closedByCallback) {
    List<String> singletons =
        Stream.of(beans.getSingletonNames()).filter(beans::containsBeanDefinition).toList();
    Set<String> needed =
        withDependencies(singletons.stream().filter(this::isClientOrItsSettings).toList());
    needed.removeIf(
        name ->
            withDependencies(List.of(name)).stream()
                .anyMatch(each -> closedByCallback.contains(each) || isExecutor(each)));
    for (int i = singletons.size() - 1; i >= 0; i--) { // Spring's usual order
      String name = singletons.get(i);
      if (needed.contains(name)) {
        beans.registerDependentBean(name, callback);
      } else {
        beans.registerDependentBean(callback, name);
      }
    }
  }

  private boolean isClientOrItsSettings(String name) {
    Object bean = beans.getSingleton(name);
    return bean instanceof Etcd
        || bean instanceof EtcdBuilderCustomizer
        || bean instanceof EtcdConnectionDetails;
  }

  private boolean isExecutor(String name) {
    return beans.getSingleton(name) instanceof Executor;
  }

  private Set<String> withDependencies(Collection<String> names) {
    Set<String> all = new HashSet<>();
    names.forEach(name -> collect(name, all));
    return all;
  }

  private void collect(String name, Set<String> all) {
    if (all.add(name)) {
      for (String dependency : beans.getDependenciesForBean(name)) {
        collect(dependency, all);
      }
    }
  }
}
