/**
 * Declares the starter's beans, and integrates them with Actuator, Micrometer, Spring Cloud and
 * Testcontainers if the application uses those libraries. Start with {@code EtcdAutoConfiguration}.
 */
@NullMarked
package dev.rondo.etcd.spring.autoconfigure;

import org.jspecify.annotations.NullMarked;
