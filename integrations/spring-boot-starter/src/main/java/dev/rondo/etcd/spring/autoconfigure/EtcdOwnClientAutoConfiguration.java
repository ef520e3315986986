package dev.rondo.etcd.spring.autoconfigure;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.spring.connection.WhenEnabled;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

/**
 * Sets up {@link OwnClientCheck} if the application declares its own {@link Etcd} beans. This
 * auto-configuration runs before the starter declares its bean, so that its condition sees only the
 * application's beans.
 */
@AutoConfiguration(before = EtcdAutoConfiguration.class)
@Conditional(WhenEnabled.class)
@ConditionalOnBean(value = Etcd.class, search = SearchStrategy.CURRENT)
public final class EtcdOwnClientAutoConfiguration {
  @Bean
  static OwnClientCheck etcdOwnClientCheck(ApplicationContext context) {
    return new OwnClientCheck(context);
  }
}
