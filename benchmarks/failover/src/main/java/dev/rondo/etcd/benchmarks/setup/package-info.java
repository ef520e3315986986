/**
 * What the benchmarks on real clusters share: the members with their fronts and meters, and the
 * processes of the clients.
 */
@NullMarked
package dev.rondo.etcd.benchmarks.setup;

import org.jspecify.annotations.NullMarked;
