/**
 * The handles for service discovery. Each service instance keeps a {@link
 * dev.rondo.etcd.coordination.registry.ServiceRegistration}, which is its entry in etcd. Each
 * caller keeps a {@link dev.rondo.etcd.coordination.registry.ServiceDirectory}, which is a local
 * view of the registered instances. You get both from the {@code ServiceRegistry} that {@code
 * CoordinationClient.registry} returns.
 */
@NullMarked
package dev.rondo.etcd.coordination.registry;

import org.jspecify.annotations.NullMarked;
