package dev.rondo.etcd.benchmarks.rondo;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.benchmarks.cost.CostWorker;
import dev.rondo.etcd.micrometer.EtcdMetrics;
import dev.rondo.etcd.micrometer.EtcdObservations;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;

/** Rondo with all meters of {@code rondo-micrometer} and Micrometer's default timers; no tracer. */
public final class RondoWithMicrometer {
  private RondoWithMicrometer() {}

  public static void main(String[] arguments) {
    CostWorker.serve(arguments, port -> RondoTarget.open(port, RondoWithMicrometer::observe));
  }

  private static void observe(Connection connection) {
    MeterRegistry meters = new SimpleMeterRegistry();
    ObservationRegistry observations = ObservationRegistry.create();
    observations.observationConfig().observationHandler(new DefaultMeterObservationHandler(meters));
    connection.addObserver(new EtcdObservations(observations));
    new EtcdMetrics(connection).bindTo(meters);
  }
}
