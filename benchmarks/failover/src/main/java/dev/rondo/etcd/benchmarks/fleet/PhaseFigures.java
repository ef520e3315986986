package dev.rondo.etcd.benchmarks.fleet;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What one fleet did in one phase.
 *
 * @param length the time for which the costs were counted
 * @param marked when the cluster confirmed the write of the marker after a fault
 * @param atWork from when on all clients were at work; empty if they were not in the end
 * @param readMillis the durations of another client's reads, in ascending order
 */
record PhaseFigures(
    Duration length,
    Duration marked,
    Optional<Duration> atWork,
    int leasesLost,
    ClusterReading etcd,
    Duration clientCpu,
    int clientThreads,
    List<Double> readMillis) {}
