package dev.rondo.etcd.spring.autoconfigure;

import dev.rondo.etcd.spring.Live;
import dev.rondo.etcd.spring.config.BindingLock;
import dev.rondo.etcd.spring.config.ConfigFollower;
import dev.rondo.etcd.spring.config.EnvironmentUpdater;
import dev.rondo.etcd.spring.config.EtcdImport;
import dev.rondo.etcd.spring.config.WhenImported;
import dev.rondo.etcd.spring.live.LiveRecords;
import java.util.Set;
import java.util.function.Consumer;
import org.springframework.beans.factory.InjectionPoint;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Role;
import org.springframework.context.annotation.Scope;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** Lets beans inject {@link Live} records, and keeps the imported configuration up to date. */
@AutoConfiguration
public final class EtcdLiveAutoConfiguration {
  private static final String CLOUD =
      "org.springframework.cloud.context.scope.refresh.RefreshScope";

  /**
   * One for each environment: a child context that shares its parent's has no import of its own.
   */
  @Bean
  LiveRecords etcdLiveRecords(ConfigurableApplicationContext context) {
    ApplicationContext parent = context.getParent();
    if (parent != null && parent.getEnvironment().equals(context.getEnvironment())) {
      return parent
          .getBeanProvider(LiveRecords.class)
          .getIfAvailable(() -> new LiveRecords(context));
    }
    return new LiveRecords(context);
  }

  /** A prototype, so that Spring asks for each place where a {@code Live} is injected. */
  @Bean
  @Scope(BeanDefinition.SCOPE_PROTOTYPE)
  <T extends Record> Live<T> etcdLiveRecord(LiveRecords records, InjectionPoint place) {
    ResolvableType wanted = ((DependencyDescriptor) place).getResolvableType().as(Live.class);
    @SuppressWarnings("unchecked") // T is what the place declares
    var type = (Class<T>) wanted.getGeneric().resolve(Record.class);
    return records.of(type);
  }

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  @Conditional(WhenImported.class)
  static BindingLock etcdBindingLock() {
    return new BindingLock();
  }

  @Bean
  @Conditional(WhenImported.class)
  ConfigFollower etcdConfigFollower(
      ConfigurableApplicationContext context,
      EtcdImport imported,
      LiveRecords records,
      BindingLock bindings) {
    imported.refuseLateSettings(context); // also if the application has its own client
    Consumer<Set<String>> refresh =
        ClassUtils.isPresent(CLOUD, context.getClassLoader())
            ? new CloudRefresh(context)
            : changed -> {};
    var updater =
        new EnvironmentUpdater(context.getEnvironment(), imported, records, bindings, refresh);
    return new ConfigFollower(context, imported, updater);
  }
}
