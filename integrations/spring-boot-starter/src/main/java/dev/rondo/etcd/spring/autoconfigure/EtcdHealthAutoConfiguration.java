package dev.rondo.etcd.spring.autoconfigure;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.spring.config.EtcdImport;
import dev.rondo.etcd.spring.connection.EtcdProperties;
import dev.rondo.etcd.spring.connection.WhenEnabled;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

/**
 * Adds the component {@code etcd} to Actuator's health endpoint. The component is in neither the
 * liveness group nor the readiness group.
 */
@AutoConfiguration(after = EtcdAutoConfiguration.class)
@Conditional(WhenEnabled.class)
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnSingleCandidate(Etcd.class)
@ConditionalOnEnabledHealthIndicator("etcd")
@EnableConfigurationProperties(EtcdProperties.class)
public final class EtcdHealthAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean(name = {"etcdHealthIndicator", "etcdHealthContributor"})
  HealthIndicator etcdHealthIndicator(
      Etcd etcd, EtcdProperties properties, ApplicationContext context) {
    return new QuorumHealthIndicator(
        etcd, properties.health().timeout(), EtcdImport.of(context).orElse(null));
  }
}
