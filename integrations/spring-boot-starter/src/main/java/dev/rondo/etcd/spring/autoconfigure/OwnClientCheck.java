package dev.rondo.etcd.spring.autoconfigure;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.cluster.Member;
import dev.rondo.etcd.spring.config.EtcdImport;
import dev.rondo.etcd.spring.connection.EtcdProperties;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Warns about two likely mistakes with the application's own {@link Etcd} beans. Several beans
 * without a primary one turn off the starter's features, such as health and locks. A single bean
 * for a different cluster moves those features to that cluster.
 *
 * <p>The check never creates a bean, delays startup or makes startup fail.
 */
final class OwnClientCheck
    implements BeanFactoryPostProcessor, ApplicationListener<ApplicationReadyEvent> {
  private static final Logger LOG = LoggerFactory.getLogger(OwnClientCheck.class);

  /**
   * Limits how long the check waits for the two member lists. It is long because a cluster may be
   * down while the application starts.
   */
  private static final Duration COMPARISON_TIMEOUT = Duration.ofHours(1);

  private final ApplicationContext context;
  private @Nullable String onlyBean; // null if there are several beans, or a primary one

  OwnClientCheck(ApplicationContext context) {
    this.context = context;
  }

  /**
   * Runs before any bean is created. A bean that needs a disabled feature makes startup fail, so a
   * later warning would never be logged.
   */
  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    String features = StarterFeature.expectedBy(context);
    List<ClientBean> candidates =
        Stream.of(beans.getBeanNamesForType(Etcd.class, true, false))
            .map(name -> ClientBean.in(beans, name))
            .filter(ClientBean::isCandidate)
            .toList();
    if (features.isEmpty() || candidates.stream().filter(ClientBean::isPrimary).count() == 1) {
      return;
    }
    if (candidates.size() == 1) {
      onlyBean = candidates.get(0).name();
    } else if (candidates.stream().filter(bean -> !bean.isFallback()).count() != 1) {
      LOG.warn(
          "The application has the Etcd beans {} and no single primary one, so these features of"
              + " the starter are off: {}. Mark the bean that they should use with @Primary, or"
              + " declare the others with @Bean(defaultCandidate = false).",
          candidates.stream().map(ClientBean::name).toList(),
          features);
    }
  }

  @Override
  public void onApplicationEvent(ApplicationReadyEvent event) {
    ConfigurableApplicationContext ready = event.getApplicationContext();
    if (onlyBean == null
        || !ready.equals(context)
        || !ready.getBeanFactory().containsSingleton(onlyBean)) {
      return;
    }
    try {
      compare(onlyBean);
    } catch (RuntimeException e) { // omit the message, which may quote a URL with a password
      LOG.debug(
          "Cannot check which cluster the Etcd bean '{}' connects to: {}",
          onlyBean,
          e.getClass().getName());
    }
  }

  private void compare(String bean) {
    Etcd own = context.getBean(bean, Etcd.class);
    // This also finds a parent's import, because a child context that shares its parent's
    // environment has no import of its own.
    EtcdImport imported = context.getBeanProvider(EtcdImport.class).getIfAvailable();
    String features = StarterFeature.expectedBy(context);
    if (imported != null) {
      ifDifferentClusters(
          own,
          imported.clientFor(context),
          () ->
              warn(
                  bean,
                  "connects to a different cluster than spring.config.import does",
                  features));
    } else if (haveNoneInCommon(addresses(own), configuredAddresses())) {
      warn(bean, "has none of the addresses in rondo.etcd.endpoints", features);
    }
  }

  private static void warn(String bean, String finding, String features) {
    LOG.warn(
        "The Etcd bean '{}' {}. It replaces the starter's client, so these features use the"
            + " bean's cluster: {}. To keep the starter's client for them, declare the bean with"
            + " @Bean(defaultCandidate = false). If this is intended, mark it with @Primary.",
        bean,
        finding,
        features);
  }

  /**
   * Runs {@code action} asynchronously if the two clients have neither an address nor a member in
   * common. It compares members because one cluster may have many addresses, and two clusters may
   * have the same cluster ID.
   */
  private static void ifDifferentClusters(Etcd one, Etcd other, Runnable action) {
    if (Collections.disjoint(addresses(one), addresses(other))) {
      var unused =
          members(one)
              .thenAcceptBoth(
                  members(other),
                  (ofOne, ofOther) -> {
                    if (haveNoneInCommon(ofOne, ofOther)) {
                      action.run();
                    }
                  });
    }
  }

  private static CompletableFuture<List<Member>> members(Etcd etcd) {
    return etcd.cluster()
        .async()
        .with(call -> call.timeout(COMPARISON_TIMEOUT).waitForReady(true).background(true))
        .listLocally();
  }

  /**
   * Returns false if either list is empty, because a client may still be looking up its endpoints
   * in DNS.
   */
  private static boolean haveNoneInCommon(List<?> one, List<?> other) {
    return !one.isEmpty() && !other.isEmpty() && Collections.disjoint(one, other);
  }

  private static List<String> addresses(Etcd etcd) {
    return etcd.connection().endpoints().stream()
        .map(status -> status.endpoint().authority())
        .toList();
  }

  /**
   * Returns the addresses in {@code rondo.etcd.endpoints}. Without the import, no client connects
   * to these addresses. We do not open a connection just for this check, so only addresses can be
   * compared.
   */
  private List<String> configuredAddresses() {
    return Binder.get(context.getEnvironment())
        .bindOrCreate(EtcdProperties.PREFIX, EtcdProperties.class)
        .endpoints()
        .stream()
        .map(url -> Endpoint.parse(url.contains("://") ? url : "http://" + url).authority())
        .toList();
  }

  /**
   * An {@code Etcd} bean, with the flags that Spring uses to choose among beans of the same type.
   */
  private record ClientBean(
      String name, boolean isCandidate, boolean isPrimary, boolean isFallback) {
    static ClientBean in(ConfigurableListableBeanFactory beans, String name) {
      if (!beans.containsBeanDefinition(name)) { // a singleton that was registered directly
        return new ClientBean(name, true, false, false);
      }
      BeanDefinition bean = beans.getBeanDefinition(name);
      boolean isDefault =
          !(bean instanceof AbstractBeanDefinition full) || full.isDefaultCandidate();
      return new ClientBean(
          name, bean.isAutowireCandidate() && isDefault, bean.isPrimary(), bean.isFallback());
    }
  }
}
