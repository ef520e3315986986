package dev.rondo.etcd.spring;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.ConnectionBuilder;

/**
 * Changes the builder of the {@link Etcd} bean after {@code rondo.etcd.*} was applied.
 *
 * <p>Declare it as a bean, or name its class in {@code META-INF/spring.factories}. With {@code
 * spring.config.import=etcd:} the client is built before any bean exists. Then only the second way
 * works, and a bean of this type stops the start.
 */
@FunctionalInterface
public interface EtcdBuilderCustomizer {
  /** Changes settings of {@code builder}. The starter builds the client. */
  void customize(ConnectionBuilder<Etcd> builder);
}
