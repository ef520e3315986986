/**
 * Compares what the clients cost a program that starts, puts one key and is idle from then on.
 * {@link dev.rondo.etcd.benchmarks.start.StartBenchmark} starts the programs.
 */
@NullMarked
package dev.rondo.etcd.benchmarks.start;

import org.jspecify.annotations.NullMarked;
