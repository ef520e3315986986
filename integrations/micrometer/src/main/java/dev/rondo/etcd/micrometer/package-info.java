/**
 * Metrics and tracing with Micrometer. {@link dev.rondo.etcd.micrometer.EtcdObservations} times
 * each call and creates a span for it. {@link dev.rondo.etcd.micrometer.EtcdMetrics} registers the
 * meters for endpoints, retries, leases, watches and caches.
 */
@NullMarked
package dev.rondo.etcd.micrometer;

import org.jspecify.annotations.NullMarked;
