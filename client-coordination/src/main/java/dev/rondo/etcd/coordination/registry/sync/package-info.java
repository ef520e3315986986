/**
 * Keeps registrations and directories up to date. {@code LeasedRegistration} retries on a
 * self-healing lease until etcd has what the application wants. {@code CachedDirectory} keeps a
 * cache open, {@code ServiceIndex} splits its changes by service, and {@code ServiceInstances}
 * decides which instances of one service are listed.
 */
@NullMarked
package dev.rondo.etcd.coordination.registry.sync;

import org.jspecify.annotations.NullMarked;
