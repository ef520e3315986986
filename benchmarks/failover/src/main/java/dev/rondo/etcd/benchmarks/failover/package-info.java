/**
 * Compares Rondo with other clients while members of their cluster fail. {@link
 * dev.rondo.etcd.benchmarks.failover.FaultBenchmark} runs a {@code FaultRound} for each {@code
 * FaultScenario}, and prints a table for each {@code FaultFigure}.
 */
@NullMarked
package dev.rondo.etcd.benchmarks.failover;

import org.jspecify.annotations.NullMarked;
