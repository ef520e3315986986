/**
 * The clients' side of the benchmarks of faults. Each process runs a {@link
 * dev.rondo.etcd.benchmarks.faults.GroupWorker} with its own {@link
 * dev.rondo.etcd.benchmarks.faults.FaultTarget}, and records calls and events. The process that
 * controls the clients evaluates them.
 */
@NullMarked
package dev.rondo.etcd.benchmarks.faults;

import org.jspecify.annotations.NullMarked;
