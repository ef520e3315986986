package dev.rondo.etcd.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionMember;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.Slow;
import io.micrometer.common.KeyValue;
import io.micrometer.common.KeyValues;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler.FirstMatchingCompositeObservationHandler;
import io.micrometer.observation.tck.TestObservationRegistry;
import io.micrometer.observation.tck.TestObservationRegistryAssert;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingSenderTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelPropagator;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the spans and timers of calls to a companion cluster. Micrometer's test registry throws if
 * an observation is misused, which the client would log.
 */
@Slow
class EtcdObservationsTest {
  private static final Duration WAIT = Duration.ofSeconds(30);

  @AutoClose
  private static final CompanionCluster CLUSTER = CompanionCluster.builder().members(3).start();

  @RegisterExtension final CapturedLog log = new CapturedLog();

  private final TestObservationRegistry registry = TestObservationRegistry.create();
  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final InMemorySpanExporter spans = InMemorySpanExporter.create();
  private final Etcd etcd =
      Etcd.builder()
          .endpoints(CLUSTER.endpoints())
          .calls(call -> call.timeout(WAIT).exactlyOnce(true))
          .observer(new EtcdObservations(registry, KeyValues.of("cluster", "main")))
          .build();

  @BeforeEach
  void addHandlers() {
    var otel =
        SdkTracerProvider.builder()
            .addSpanProcessor(SimpleSpanProcessor.create(spans))
            .build()
            .get("test");
    var tracer = new OtelTracer(otel, new OtelCurrentTraceContext(), event -> {});
    registry
        .observationConfig()
        .observationHandler(new DefaultMeterObservationHandler(meters))
        .observationHandler(
            new FirstMatchingCompositeObservationHandler(
                new PropagatingSenderTracingObservationHandler<>(
                    tracer, new OtelPropagator(ContextPropagators.noop(), otel)),
                new DefaultTracingObservationHandler(tracer)));
  }

  @AfterEach
  void close() {
    etcd.close();

    assertThat(log.text()).doesNotContain("the observer");
    assertThat(registry.getCurrentObservation()).isNull();
  }

  private void inRequest(Runnable calls) {
    Observation.createNotStarted("request", registry).observe(calls);
  }

  /** Returns all spans except the request's, and checks that they are its children. */
  private List<SpanData> spansBelowTheRequest() {
    List<SpanData> all = new ArrayList<>(spans.getFinishedSpanItems());
    SpanData request =
        all.stream().filter(span -> span.getName().equals("request")).findAny().orElseThrow();
    all.remove(request);
    assertThat(all).extracting(SpanData::getParentSpanId).containsOnly(request.getSpanId());
    return all;
  }

  private static @Nullable String attribute(SpanData span, String name) {
    return span.getAttributes().get(AttributeKey.stringKey(name));
  }

  @Test
  void aRetriedPutProducesOneChildSpanOfTheRequest() {
    etcd.kv().delete("opens a slot");
    spans.reset();
    await().until(() -> etcd.connection().endpoints().stream().anyMatch(EndpointStatus::isLeader));
    CompanionMember leader = CLUSTER.awaitLeader();
    leader.pause();

    try {
      inRequest(() -> etcd.kv().put("key", "value"));
    } finally {
      leader.resume();
    }

    assertThat(spansBelowTheRequest())
        .singleElement()
        .satisfies(
            span -> {
              assertThat(span.getName()).isEqualTo("etcd put");
              assertThat(span.getKind()).isEqualTo(SpanKind.CLIENT);
              assertThat(attribute(span, "etcd.failed_attempts")).contains(" at http://");
              assertThat(attribute(span, "etcd.endpoint"))
                  .isIn(CLUSTER.endpoints())
                  .isNotEqualTo(leader.endpoint());
            });
    assertThat(
            meters
                .get("etcd.client.calls")
                .tags("cluster", "main", "operation", "put", "status", "OK")
                .timer()
                .count())
        .isEqualTo(1);
    TestObservationRegistryAssert.assertThat(registry)
        .hasObservationWithNameEqualTo(EtcdObservations.NAME)
        .that()
        .hasBeenStarted()
        .hasBeenStopped();
  }

  @Test
  void callsInCallbacksStayInTheTraceAfterTheRequestHasEnded() {
    var done = new CountDownLatch(1);

    inRequest(
        () -> {
          var unused =
              etcd.kv()
                  .async()
                  .get("key")
                  .thenCompose(found -> etcd.coordination().lock("lock").acquireAsync(WAIT))
                  .thenCompose(HeldLock::closeAsync)
                  .thenCompose(none -> etcd.coordination().counter("counter").addAsync(1))
                  .thenRun(done::countDown);
        });
    await().until(() -> done.getCount() == 0);

    assertThat(spansBelowTheRequest())
        .extracting(SpanData::getName)
        .containsExactly("etcd get", "etcd lock", "etcd unlock", "etcd counter");
  }

  @Test
  void aFailureSpanOmitsTheKeyEvenIfTheExceptionIncludesIt() {
    etcd.kv().put("secret", "secret");
    spans.reset();

    inRequest(
        () ->
            assertThatThrownBy(() -> etcd.coordination().counter("secret").next())
                .hasMessageContaining("secret"));

    assertThat(spansBelowTheRequest())
        .singleElement()
        .satisfies(
            span -> {
              assertThat(span.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
              assertThat(span.getStatus().getDescription()).isEqualTo(attribute(span, "status"));
              assertThat(span.toString()).doesNotContain("secret");
              assertThat(span.getEvents())
                  .isNotEmpty()
                  .noneMatch(event -> event.getAttributes().toString().contains("secret"));
            });
  }

  @Test
  void aPredicateCanLeaveOutAnOperation() {
    KeyValue check = KeyValue.of("operation", "check quorum");
    registry
        .observationConfig()
        .observationPredicate(
            (name, context) -> !check.equals(context.getLowCardinalityKeyValue("operation")));

    inRequest(
        () -> {
          etcd.cluster().checkQuorum(WAIT);
          etcd.kv().get("key");
        });

    assertThat(spansBelowTheRequest()).extracting(SpanData::getName).containsExactly("etcd get");
  }
}
