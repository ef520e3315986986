package dev.rondo.etcd.benchmarks.rondo;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.benchmarks.faults.FaultWorker;

/** {@link RondoUnderFaults} with exactly-once writes. */
public final class ExactlyOnceUnderFaults {
  private ExactlyOnceUnderFaults() {}

  public static void main(String[] arguments) {
    FaultWorker.serve(
        arguments,
        (endpoints, ca) -> new RondoUnderFaults(Connection.builder().exactlyOnce(), endpoints, ca));
  }
}
