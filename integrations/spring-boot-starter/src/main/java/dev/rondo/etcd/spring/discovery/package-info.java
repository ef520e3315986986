/**
 * Spring Cloud on the service registry. {@code EtcdDiscoveryAutoConfiguration} declares all beans.
 * {@code ReadyRegistration} registers the application, {@code EtcdServiceRegistry} is Spring
 * Cloud's way to it, and both discovery clients read one {@code SharedDirectory}.
 */
@NullMarked
package dev.rondo.etcd.spring.discovery;

import org.jspecify.annotations.NullMarked;
