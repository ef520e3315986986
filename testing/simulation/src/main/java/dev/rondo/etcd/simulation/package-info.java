/**
 * Three members of etcd, a network and any number of real clients, in one thread and on simulated
 * time. Start with {@link dev.rondo.etcd.simulation.SimulatedCluster}.
 */
@NullMarked
package dev.rondo.etcd.simulation;

import org.jspecify.annotations.NullMarked;
