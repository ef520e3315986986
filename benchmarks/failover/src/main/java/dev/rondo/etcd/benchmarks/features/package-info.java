/** Measures exactly-once writes, locks and large ranges, each with a benchmark of its own. */
@NullMarked
package dev.rondo.etcd.benchmarks.features;

import org.jspecify.annotations.NullMarked;
