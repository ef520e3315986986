/**
 * Declares the beans, and fits them to Actuator, Micrometer, Spring Cloud and Testcontainers if the
 * application has those. Start with {@code EtcdAutoConfiguration}.
 */
@NullMarked
package dev.rondo.etcd.spring.autoconfigure;

import org.jspecify.annotations.NullMarked;
