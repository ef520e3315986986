/**
 * The clients' side of the benchmarks {@code throughput} and {@code reads}. Each process runs a
 * {@link dev.rondo.etcd.benchmarks.load.LoadWorker} with its own {@link
 * dev.rondo.etcd.benchmarks.load.LoadClient}.
 */
@NullMarked
package dev.rondo.etcd.benchmarks.load;

import org.jspecify.annotations.NullMarked;
