/**
 * Measures what short network faults and routine maintenance cost. Start with {@link
 * dev.rondo.etcd.benchmarks.shortfaults.ShortFaultBenchmark}.
 */
@NullMarked
package dev.rondo.etcd.benchmarks.shortfaults;

import org.jspecify.annotations.NullMarked;
