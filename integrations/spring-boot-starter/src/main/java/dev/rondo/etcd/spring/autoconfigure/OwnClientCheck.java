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
 * Warns if the application's own {@link Etcd} beans turn the starter's features off, or move them
 * to another cluster. It never creates a bean, delays the start or makes it fail.
 */
final class OwnClientCheck
    implements BeanFactoryPostProcessor, ApplicationListener<ApplicationReadyEvent> {
  private static final Logger LOG = LoggerFactory.getLogger(OwnClientCheck.class);

  /** A cluster may be down while the application starts. */
  private static final Duration COMPARISON_TIMEOUT = Duration.ofHours(1);

  private final ApplicationContext context;
  private @Nullable String onlyBean; // null if there are several, or if it is primary

  OwnClientCheck(ApplicationContext context) {
    this.context = context;
  }

  /** Runs before beans are made, because one that needs a missing feature ends the start. */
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
    } catch (RuntimeException e) { // without its message, which may quote a URL with a password
      LOG.debug(
          "Cannot check which cluster the Etcd bean '{}' connects to: {}",
          onlyBean,
          e.getClass().getName());
    }
  }

  private void compare(String bean) {
    Etcd own = context.getBean(bean, Etcd.class);
    // Also that of a parent: a child that shares its environment has no import of its own.
    EtcdImport imported = context.getBeanProvider(EtcdImport.class).getIfAvailable();
    String features = StarterFeature.expectedBy(context);
    if (imported != null) {
      ifOfTwoClusters(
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

  /** Compares members, because one cluster may have many addresses, and two the same id. */
  private static void ifOfTwoClusters(Etcd one, Etcd other, Runnable action) {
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

  /** An empty list proves nothing: its client may still be looking for endpoints in DNS. */
  private static boolean haveNoneInCommon(List<?> one, List<?> other) {
    return !one.isEmpty() && !other.isEmpty() && Collections.disjoint(one, other);
  }

  private static List<String> addresses(Etcd etcd) {
    return etcd.connection().endpoints().stream()
        .map(status -> status.endpoint().authority())
        .toList();
  }

  /** Without the import no client has these, and a check is no reason to connect to them. */
  private List<String> configuredAddresses() {
    return Binder.get(context.getEnvironment())
        .bindOrCreate(EtcdProperties.PREFIX, EtcdProperties.class)
        .endpoints()
        .stream()
        .map(url -> Endpoint.parse(url.contains("://") ? url : "http://" + url).authority())
        .toList();
  }

  /** The marks by which Spring chooses among beans of one type. */
  private record ClientBean(
      String name, boolean isCandidate, boolean isPrimary, boolean isFallback) {
    static ClientBean in(ConfigurableListableBeanFactory beans, String name) {
      if (!beans.containsBeanDefinition(name)) { // registered as an object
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
