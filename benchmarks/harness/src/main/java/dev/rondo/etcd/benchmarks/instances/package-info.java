/**
 * The clients' side of the fleet benchmark. A {@link
 * dev.rondo.etcd.benchmarks.instances.FleetWorker} runs the instances of a service, each with its
 * own {@link dev.rondo.etcd.benchmarks.instances.FleetClient}.
 */
@NullMarked
package dev.rondo.etcd.benchmarks.instances;

import org.jspecify.annotations.NullMarked;
