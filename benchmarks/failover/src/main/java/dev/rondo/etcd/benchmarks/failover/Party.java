package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.setup.ClientProcess;
import dev.rondo.etcd.benchmarks.setup.FrontKind;

/**
 * The clients of one contestant behind one front, with one size of values. They share a cell of
 * each table.
 */
record Party(FaultClient client, ClientProcess process, FrontKind front, int valueBytes) {}
