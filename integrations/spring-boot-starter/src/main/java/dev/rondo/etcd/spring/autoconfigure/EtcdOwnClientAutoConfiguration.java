package dev.rondo.etcd.spring.autoconfigure;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.spring.connection.WhenEnabled;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;

/** Checks the application's own {@link Etcd} beans. It comes first, so that it sees only those. */
@AutoConfiguration(before = EtcdAutoConfiguration.class)
@Conditional(WhenEnabled.class)
@ConditionalOnBean(value = Etcd.class, search = SearchStrategy.CURRENT)
public final class EtcdOwnClientAutoConfiguration {
  @Bean
  static OwnClientCheck etcdOwnClientCheck(ApplicationContext context) {
    return new OwnClientCheck(context);
  }
}
