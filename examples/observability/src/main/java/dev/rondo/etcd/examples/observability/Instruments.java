package dev.rondo.etcd.examples.observability;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.micrometer.EtcdMetrics;
import dev.rondo.etcd.micrometer.EtcdObservations;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.util.List;

/** Measures and traces a client. Meters and spans stay in memory; an application exports them. */
final class Instruments implements AutoCloseable {
  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final ObservationRegistry observations = ObservationRegistry.create();
  private final InMemorySpanExporter spans = InMemorySpanExporter.create();
  private final SdkTracerProvider tracing =
      SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(spans)).build();

  /** Sets up Micrometer, as a framework would. */
  Instruments() {
    var tracer = new OtelTracer(tracing.get("example"), new OtelCurrentTraceContext(), event -> {});
    observations
        .observationConfig()
        .observationHandler(new DefaultTracingObservationHandler(tracer))
        .observationHandler(new DefaultMeterObservationHandler(meters));
  }

  void instrument(Etcd etcd) {
    etcd.connection().addObserver(new EtcdObservations(observations));
    new EtcdMetrics(etcd.connection()).bindTo(meters);
  }

  /**
   * Runs {@code code} as a server runs a request, and returns the spans that have ended meanwhile.
   */
  List<SpanData> trace(String request, Runnable code) {
    spans.reset();
    Observation.createNotStarted(request, observations).observe(code);
    return spans.getFinishedSpanItems();
  }

  MeterRegistry meters() {
    return meters;
  }

  @Override
  public void close() {
    tracing.close();
    meters.close();
  }
}
