/**
 * Measures clients that reach a cluster through one address, while its members fail. Start with
 * {@link dev.rondo.etcd.benchmarks.front.OneAddressBenchmark}.
 */
@NullMarked
package dev.rondo.etcd.benchmarks.front;

import org.jspecify.annotations.NullMarked;
