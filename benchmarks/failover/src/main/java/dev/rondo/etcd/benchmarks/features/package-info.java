/** Measures exactly-once writes and locks, each with a benchmark of its own. */
@NullMarked
package dev.rondo.etcd.benchmarks.features;

import org.jspecify.annotations.NullMarked;
