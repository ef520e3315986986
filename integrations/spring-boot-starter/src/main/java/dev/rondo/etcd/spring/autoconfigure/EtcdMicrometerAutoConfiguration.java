package dev.rondo.etcd.spring.autoconfigure;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.micrometer.EtcdMetrics;
import dev.rondo.etcd.micrometer.EtcdObservations;
import dev.rondo.etcd.spring.connection.WhenEnabled;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/**
 * Reports the client's calls and state to the application's Micrometer observation registry and
 * meter registries.
 */
@AutoConfiguration(
    after = EtcdAutoConfiguration.class,
    afterName =
        "org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration")
@Conditional(WhenEnabled.class)
@ConditionalOnClass(EtcdObservations.class)
@ConditionalOnSingleCandidate(Etcd.class)
public final class EtcdMicrometerAutoConfiguration {
  @Bean
  @Lazy(false) // no other bean depends on this one, so a lazy bean would never be created
  @ConditionalOnBean(ObservationRegistry.class)
  Subscription etcdObservationSubscription(Etcd etcd, ObservationRegistry registry) {
    return etcd.connection().addObserver(new EtcdObservations(registry));
  }

  /** A separate class, so that it is loaded only if micrometer-core is on the class path. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static final class MeterConfiguration {
    /**
     * Spring Boot binds this bean to the meter registries. If there is no registry, the bean does
     * nothing.
     */
    @Bean
    @ConditionalOnMissingBean
    EtcdMetrics etcdMetrics(Etcd etcd) {
      return new EtcdMetrics(etcd.connection());
    }
  }
}
