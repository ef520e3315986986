package dev.rondo.etcd.spring.autoconfigure;

import dev.rondo.etcd.spring.Live;
import dev.rondo.etcd.spring.config.BindingLock;
import dev.rondo.etcd.spring.config.ConfigFollower;
import dev.rondo.etcd.spring.config.ConfigStatus;
import dev.rondo.etcd.spring.config.EtcdImport;
import dev.rondo.etcd.spring.live.LiveRecords;
import dev.rondo.etcd.spring.live.ScheduledRefreshBeans;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.EnumSet;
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

/**
 * Lets beans inject {@link Live} records, and keeps the configuration that is imported from etcd up
 * to date.
 */
@AutoConfiguration
public final class EtcdLiveAutoConfiguration {
  /**
   * Declares one {@code LiveRecords} per environment. A child context that shares its parent's
   * environment has no import of its own, so it reuses the parent's bean.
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

  /**
   * Has prototype scope so that Spring calls this method for each injection point, which determines
   * the record type.
   */
  @Bean
  @Scope(BeanDefinition.SCOPE_PROTOTYPE)
  <T extends Record> Live<T> etcdLiveRecord(LiveRecords records, InjectionPoint place) {
    ResolvableType wanted = ((DependencyDescriptor) place).getResolvableType().as(Live.class);
    @SuppressWarnings("unchecked") // T is the type that the injection point declares
    var type = (Class<T>) wanted.getGeneric().resolve(Record.class);
    return records.of(type);
  }

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static BindingLock etcdBindingLock() {
    return new BindingLock();
  }

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static ScheduledRefreshBeans etcdScheduledRefreshBeans(ConfigurableApplicationContext context) {
    return new ScheduledRefreshBeans(context.getBeanFactory(), EtcdImport.of(context).isPresent());
  }

  @Bean
  ApplicationListener<ApplicationContextEvent> etcdConfigFollower(
      ConfigurableApplicationContext context, LiveRecords records, BindingLock bindings) {
    return EtcdImport.of(context)
        .<ApplicationListener<ApplicationContextEvent>>map(
            imported -> new ConfigFollower(context, imported, records, bindings))
        .orElse(event -> {});
  }

  /** A separate class, so that it is loaded only if micrometer-core is on the class path. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static final class StaleGaugeConfiguration {
    @Bean
    MeterBinder etcdConfigMetrics(ApplicationContext context) {
      return registry -> EtcdImport.of(context).ifPresent(imported -> register(imported, registry));
    }

    private static void register(EtcdImport imported, MeterRegistry registry) {
      for (var cause : EnumSet.complementOf(EnumSet.of(ConfigStatus.State.CURRENT))) {
        Gauge.builder(
                "etcd.client.config.stale",
                imported,
                each -> each.problems().stream().anyMatch(found -> found.state() == cause) ? 1 : 0)
            .description(
                "1 while the latest configuration in etcd is rejected, cannot be read, or is stuck")
            .tag("cause", cause.name().toLowerCase(Locale.ROOT))
            .register(registry);
      }
    }
  }
}
