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

/** Reports the calls and the state of the client to the registries that the application has. */
@AutoConfiguration(
    after = EtcdAutoConfiguration.class,
    afterName =
        "org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration")
@Conditional(WhenEnabled.class)
@ConditionalOnClass(EtcdObservations.class)
@ConditionalOnSingleCandidate(Etcd.class)
public final class EtcdMicrometerAutoConfiguration {
  @Bean
  @Lazy(false) // no bean asks for it
  @ConditionalOnBean(ObservationRegistry.class)
  Subscription etcdObservationSubscription(Etcd etcd, ObservationRegistry registry) {
    return etcd.connection().addObserver(new EtcdObservations(registry));
  }

  /** A class of its own, which is loaded only if the application has micrometer-core. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static final class MeterConfiguration {
    /** Spring Boot binds it to the registries. Without one it does nothing. */
    @Bean
    @ConditionalOnMissingBean
    EtcdMetrics etcdMetrics(Etcd etcd) {
      return new EtcdMetrics(etcd.connection());
    }
  }
}
