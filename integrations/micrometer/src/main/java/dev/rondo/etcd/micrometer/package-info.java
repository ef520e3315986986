/**
 * Metrics and traces with Micrometer. {@link dev.rondo.etcd.micrometer.EtcdObservations} makes a
 * timer and a span of each call. {@link dev.rondo.etcd.micrometer.EtcdMetrics} has the meters for
 * endpoints, retries, leases, watches and caches.
 */
@NullMarked
package dev.rondo.etcd.micrometer;

import org.jspecify.annotations.NullMarked;
