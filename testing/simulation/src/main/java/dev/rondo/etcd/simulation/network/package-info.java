/**
 * Connections between clients and members, over gRPC's in-process transport: {@code
 * SimulatedSocket} delays, stalls and cuts them, and {@code RetryingProxy} sends calls twice.
 */
@NullMarked
package dev.rondo.etcd.simulation.network;

import org.jspecify.annotations.NullMarked;
