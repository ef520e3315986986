/**
 * Compares the reads of Rondo and other clients while a member is slow or far away. {@link
 * dev.rondo.etcd.benchmarks.slow.SlowBenchmark} lets the clients take turns, and {@code ClientTurn}
 * has the steps of each measurement.
 */
@NullMarked
package dev.rondo.etcd.benchmarks.slow;

import org.jspecify.annotations.NullMarked;
