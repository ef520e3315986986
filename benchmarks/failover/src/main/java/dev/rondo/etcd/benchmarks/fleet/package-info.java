/**
 * Measures what a fleet of clients costs etcd, and how soon all of them work after a fault. {@link
 * dev.rondo.etcd.benchmarks.fleet.FleetBenchmark} lets the libraries take turns, and {@code
 * FleetTurn} leads one fleet through the phases.
 */
@NullMarked
package dev.rondo.etcd.benchmarks.fleet;

import org.jspecify.annotations.NullMarked;
