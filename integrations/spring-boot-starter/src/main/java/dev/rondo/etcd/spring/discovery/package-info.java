/**
 * Implements Spring Cloud's service registration and service discovery on Rondo's service registry.
 * Start with {@code EtcdDiscoveryAutoConfiguration}, which declares all beans. {@code
 * ReadyRegistration} registers the application, {@code EtcdServiceRegistry} lets Spring Cloud
 * control that registration, and both discovery clients read from one {@code SharedDirectory}.
 */
@NullMarked
package dev.rondo.etcd.spring.discovery;

import org.jspecify.annotations.NullMarked;
