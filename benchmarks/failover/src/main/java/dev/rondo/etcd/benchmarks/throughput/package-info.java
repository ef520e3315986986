/**
 * Compares how many calls per second the clients get from one cluster. {@link
 * dev.rondo.etcd.benchmarks.throughput.ThroughputBenchmark} lets the clients take turns at puts and
 * gets, and {@link dev.rondo.etcd.benchmarks.throughput.ReadsBenchmark} at all main features.
 */
@NullMarked
package dev.rondo.etcd.benchmarks.throughput;

import org.jspecify.annotations.NullMarked;
