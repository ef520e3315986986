package dev.rondo.etcd.spring.shutdown;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.spring.EtcdBuilderCustomizer;
import dev.rondo.etcd.spring.EtcdConnectionDetails;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Declares dependencies between beans, so that Spring runs a destruction callback at the right
 * time: after it has destroyed the beans that may use a client, and before it destroys the beans
 * that a client needs, such as an SSH tunnel or an embedded server.
 *
 * <p>A client may need an executor whose tasks also use that client. Such an executor is destroyed
 * first, because its tasks may hold locks, and because the client falls back to its own threads if
 * its executor has shut down.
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
    Set<String> needed = new HashSet<>();
    for (String resource : resourcesOfClients(singletons)) {
      // Spring destroys a bean before its dependencies, so those have to stay too.
      Set<String> chain = new HashSet<>();
      collect(resource, /* withDeclaringBeans= */ true, chain);
      if (chain.stream().noneMatch(name -> closedByCallback.contains(name) || isExecutor(name))) {
        needed.addAll(chain);
      }
    }
    for (int i = singletons.size() - 1; i >= 0; i--) { // Spring's usual order
      String name = singletons.get(i);
      if (needed.contains(name)) {
        beans.registerDependentBean(name, callback);
      } else {
        beans.registerDependentBean(callback, name);
      }
    }
  }

  /**
   * Returns the beans that the clients use and that Spring will shut down. The search includes the
   * configuration class that declares a client, but no other configuration classes, which may
   * inject many beans that have nothing to do with a client.
   */
  private List<String> resourcesOfClients(List<String> singletons) {
    Set<String> used = new HashSet<>();
    singletons.stream()
        .filter(this::isClientOrItsSettings)
        .forEach(name -> collect(name, /* withDeclaringBeans= */ false, used));
    return singletons.stream().filter(used::contains).filter(this::hasDestroyMethod).toList();
  }

  private boolean isClientOrItsSettings(String name) {
    Object bean = beans.getSingleton(name);
    return bean instanceof Etcd
        || bean instanceof EtcdBuilderCustomizer
        || bean instanceof EtcdConnectionDetails;
  }

  private boolean hasDestroyMethod(String name) {
    Object bean = beans.getSingleton(name);
    if (bean == null
        || !(beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)) {
      return false;
    }
    String method = definition.getDestroyMethodName();
    return bean instanceof DisposableBean
        || Stream.of(beans.getDependenciesForBean(name))
            .anyMatch(each -> each.startsWith("(inner bean)"))
        || !definition.getExternallyManagedDestroyMethods().isEmpty() // such as @PreDestroy
        || (StringUtils.hasLength(method) && !method.equals(AbstractBeanDefinition.INFER_METHOD))
        || ClassUtils.hasMethod(bean.getClass(), "close")
        || ClassUtils.hasMethod(bean.getClass(), "shutdown");
  }

  /** Also matches a {@code FactoryBean} whose product is an executor. */
  private boolean isExecutor(String name) {
    return beans.containsLocalBean(name) && beans.isTypeMatch(name, Executor.class);
  }

  /** Adds a bean and its direct and indirect dependencies to {@code all}. */
  private void collect(String name, boolean withDeclaringBeans, Set<String> all) {
    if (!all.add(name)) {
      return;
    }
    String declaringBean =
        beans.containsBeanDefinition(name)
            ? beans.getBeanDefinition(name).getFactoryBeanName()
            : null;
    for (String dependency : beans.getDependenciesForBean(name)) {
      if (withDeclaringBeans
          || beans.getSingleton(name) instanceof Etcd
          || !dependency.equals(declaringBean)) {
        collect(dependency, withDeclaringBeans, all);
      }
    }
  }
}
