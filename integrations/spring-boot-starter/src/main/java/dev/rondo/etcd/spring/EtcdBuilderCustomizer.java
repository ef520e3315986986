package dev.rondo.etcd.spring;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.ConnectionBuilder;

/**
 * A callback that customizes the builder of the starter's {@link Etcd} bean, after the {@code
 * rondo.etcd.*} properties have been applied. Use it for settings that no property can express,
 * such as an executor or a listener.
 *
 * <pre>{@code
 * @Bean
 * EtcdBuilderCustomizer etcdExecutor(Executor executor) {
 *   return builder -> builder.executor(executor);
 * }
 * }</pre>
 *
 * <p>Declare the customizer as a bean, or list its class in {@code META-INF/spring.factories}. If
 * the application uses {@code spring.config.import=etcd:}, the client is built before any bean
 * exists. In that case you must use {@code spring.factories}, and a bean of this type makes startup
 * fail.
 */
@FunctionalInterface
public interface EtcdBuilderCustomizer {
  /**
   * Changes the settings of {@code builder}. Do not call {@code build()}, because the starter
   * builds the client afterwards.
   */
  void customize(ConnectionBuilder<Etcd> builder);
}
