/**
 * Implements the service registry's registrations and directories. Not exported.
 *
 * <p>{@code LeasedRegistration} retries on a self-healing lease until etcd has the state that the
 * application asked for. {@code CachedDirectory} keeps a cache of the registry's keys, {@code
 * ServiceIndex} groups the cache's changes by service, and {@code ServiceInstances} decides which
 * instances of one service are listed.
 */
@NullMarked
package dev.rondo.etcd.coordination.registry.sync;

import org.jspecify.annotations.NullMarked;
