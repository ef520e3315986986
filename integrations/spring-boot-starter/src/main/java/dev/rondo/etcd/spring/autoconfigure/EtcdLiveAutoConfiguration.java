package dev.rondo.etcd.spring.autoconfigure;

import dev.rondo.etcd.spring.Live;
import dev.rondo.etcd.spring.config.BindingLock;
import dev.rondo.etcd.spring.config.ConfigFollower;
import dev.rondo.etcd.spring.config.ConfigStatus;
import dev.rondo.etcd.spring.config.EtcdImport;
import dev.rondo.etcd.spring.live.LiveRecords;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Locale;
import org.springframework.beans.factory.InjectionPoint;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.context.annotation.Scope;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.core.ResolvableType;

/** Lets beans inject {@link Live} records, and keeps the imported configuration up to date. */
@AutoConfiguration
public final class EtcdLiveAutoConfiguration {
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
  static BindingLock etcdBindingLock() {
    return new BindingLock();
  }

  @Bean
  ApplicationListener<ApplicationContextEvent> etcdConfigFollower(
      ConfigurableApplicationContext context, LiveRecords records, BindingLock bindings) {
    return EtcdImport.of(context)
        .<ApplicationListener<ApplicationContextEvent>>map(
            imported -> new ConfigFollower(context, imported, records, bindings))
        .orElse(event -> {});
  }

  /** A class of its own, which is loaded only if the application has micrometer-core. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static final class StaleGaugeConfiguration {
    @Bean
    MeterBinder etcdConfigMetrics(ApplicationContext context) {
      return registry -> EtcdImport.of(context).ifPresent(imported -> register(imported, registry));
    }

    private static void register(EtcdImport imported, MeterRegistry registry) {
      for (var cause : List.of(ConfigStatus.State.REFUSED, ConfigStatus.State.UNREADABLE)) {
        Gauge.builder(
                "etcd.client.config.stale",
                imported,
                each -> each.status().state() == cause ? 1 : 0)
            .description("1 while the latest configuration in etcd is rejected or cannot be read")
            .tag("cause", cause.name().toLowerCase(Locale.ROOT))
            .register(registry);
      }
    }
  }
}
