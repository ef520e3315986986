package dev.rondo.etcd.spring.autoconfigure;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.connection.WhenEnabled;
import dev.rondo.etcd.spring.integration.EtcdLockRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.Ordered;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Declares a {@link LockRegistry} bean unless the application already has one. This
 * auto-configuration runs last, so that another starter's registry takes priority.
 */
@AutoConfiguration(after = EtcdAutoConfiguration.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@Conditional({WhenEnabled.class, EtcdLockAutoConfiguration.WhenLocksAreOn.class})
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnSingleCandidate(Etcd.class)
@EnableConfigurationProperties(EtcdLockProperties.class)
public final class EtcdLockAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean(LockRegistry.class)
  EtcdLockRegistry etcdLockRegistry(Etcd etcd, EtcdLockProperties properties) {
    try {
      return new EtcdLockRegistry(
          etcd.coordination().withTtl(properties.ttl()), properties.prefix());
    } catch (IllegalArgumentException e) {
      throw new EtcdConfigurationException(EtcdLockProperties.PREFIX + ": " + e.getMessage());
    }
  }

  static final class WhenLocksAreOn implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return StarterFeature.LOCKS.isSwitchedOn(context.getEnvironment());
    }
  }
}
