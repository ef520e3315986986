/**
 * The two sides of a service registry. A server keeps a {@link
 * dev.rondo.etcd.coordination.registry.ServiceRegistration}, and its callers keep a {@link
 * dev.rondo.etcd.coordination.registry.ServiceDirectory}. {@code CoordinationClient.registry} leads
 * to both.
 */
@NullMarked
package dev.rondo.etcd.coordination.registry;

import org.jspecify.annotations.NullMarked;
