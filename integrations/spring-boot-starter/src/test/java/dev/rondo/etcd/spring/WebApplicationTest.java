package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import brave.handler.MutableSpan;
import brave.handler.SpanHandler;
import brave.propagation.TraceContext;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.companion.CompanionExtension;
import dev.rondo.etcd.companion.CompanionMember;
import dev.rondo.etcd.companion.Timings;
import dev.rondo.etcd.companion.activity.CallRecording;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A web application with Actuator and all auto-configurations, on three members. */
@Slow
class WebApplicationTest {
  @RegisterExtension
  static final CompanionExtension etcd =
      CompanionExtension.of(cluster -> cluster.members(3).timings(Timings.FAST));

  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static Shop shop;

  @BeforeAll
  static void start() {
    shop =
        Shop.importing(
                etcd.endpoints(),
                "server.address=127.0.0.1",
                "server.port=0",
                "rondo.etcd.registry.enabled=false",
                "management.endpoint.health.show-details=always",
                "management.endpoints.web.exposure.include=*",
                "management.tracing.sampling.probability=1",
                "rondo.etcd.calls.exactly-once=true",
                "rondo.etcd.username=shop",
                "rondo.etcd.password=top-secret")
            .sources(Web.class)
            .run("--spring.main.web-application-type=servlet")
            .getBean(Shop.class);
  }

  @AfterAll
  static void stop() {
    shop.close();
  }

  @BeforeEach
  void awaitAllEndpoints() {
    await()
        .until(
            () ->
                shop.etcd().connection().endpoints().stream()
                    .allMatch(each -> each.state() == EndpointStatus.State.CONNECTED));
    await().until(() -> get("/actuator/health/etcd").statusCode() == 200);
  }

  @Test
  void healthStaysUpAndReportsTheMemberIfOneMemberIsDown() {
    CompanionMember leader = etcd.cluster().awaitLeader();
    CompanionMember follower =
        etcd.cluster().members().stream().filter(each -> each != leader).findFirst().orElseThrow();
    String details =
        "\"address\":\"" + follower.endpoint() + "\",\"verdict\":\"NOT_CONNECTED\",\"reason\":";

    follower.kill();
    try {
      await()
          .untilAsserted(
              () ->
                  assertThat(get("/actuator/health/etcd").body())
                      .contains("\"status\":\"UP\"", details));
    } finally {
      follower.restart();
    }
  }

  static Stream<Arguments> faults() {
    return Stream.of(
        fault("killed", CompanionMember::kill, CompanionMember::restart),
        fault("frozen", CompanionMember::pause, CompanionMember::resume),
        fault("isolated", CompanionMember::isolate, CompanionMember::heal));
  }

  private static Arguments fault(
      String name, Consumer<CompanionMember> begin, Consumer<CompanionMember> end) {
    return arguments(name, begin, end);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("faults")
  @Measured
  void healthIsDownWithoutAQuorumButLivenessAndReadinessStayUp(
      String fault, Consumer<CompanionMember> begin, Consumer<CompanionMember> end) {
    CompanionMember leader = etcd.cluster().awaitLeader();
    var majority = etcd.cluster().members().stream().filter(each -> each != leader).toList();

    majority.forEach(begin);
    new Figure("health DOWN, majority " + fault, Duration.ofSeconds(2))
        .check(
            () ->
                assertThat(get("/actuator/health/etcd").body())
                    .contains("DOWN", "reason", leader.endpoint()));
    assertThat(get("/actuator/health/liveness").statusCode()).isEqualTo(200);
    assertThat(get("/actuator/health/readiness").statusCode()).isEqualTo(200);

    majority.forEach(end);
    await().until(() -> get("/actuator/health/etcd").body().contains("\"UP\""));
  }

  /** One of them has the watches, and one is the leader. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  @Measured
  void aChangeArrivesWithinASecondEvenAfterAMemberIsKilled(int member) {
    change("change", 20 + member);

    etcd.cluster().member(member).kill();

    change("change after a kill", 30 + member);
  }

  private static void change(String name, int max) {
    shop.etcd().kv().put("config/shop/limits.max", "" + max);
    new Figure(name, Duration.ofSeconds(1)).check(() -> shop.awaitMax(max));
  }

  @Test
  @Measured
  void configImportReadsCountAsBackgroundCallsAndAreNotTraced() {
    change("change", 40);

    assertThat(shop.context().getBean(Web.class).span("etcd scan")).isEmpty();
    assertThat(get("/actuator/metrics/etcd.client.background.calls").body()).contains("scan");
  }

  @Test
  void aRefusedRevisionShowsInHealthAndInAMeterUntilItIsCorrected() {
    String meter = "/actuator/metrics/etcd.client.config.stale?tag=cause:refused";

    shop.etcd().kv().put("config/shop/limits.min", "secret");
    await().until(() -> get(meter).body().contains("\"value\":1.0"));
    assertThat(get("/actuator/health/etcd").body())
        .contains("\"UP\"", "REFUSED", "config/shop/limits.min")
        .doesNotContain("secret");

    shop.etcd().kv().delete("config/shop/limits.min");
    await().until(() -> get(meter).body().contains("\"value\":0.0"));
    assertThat(get("/actuator/health/etcd").body()).contains("CURRENT").doesNotContain("reason");
  }

  @Test
  void aRetriedPutProducesOneChildSpanOfTheHttpRequest() {
    Web web = shop.context().getBean(Web.class);
    shop.etcd().kv().put("orders/17", "open"); // takes the slot, so that the next call is the put

    assertThat(payWhileItsMemberIsKilled().statusCode()).isEqualTo(200);

    MutableSpan request = await().until(() -> web.span("http get /pay"), Optional::isPresent).get();
    assertThat(web.spans)
        .filteredOn(span -> !span.equals(request) && span.traceId().equals(request.traceId()))
        .singleElement()
        .satisfies(
            put -> {
              assertThat(put.name()).isEqualTo("etcd put");
              assertThat(put.parentId()).isEqualTo(request.id());
              assertThat(put.tag("etcd.attempts")).asInt().isGreaterThan(1);
            });
    assertThat(get("/actuator/metrics").body())
        .contains("etcd.client.calls", "etcd.client.endpoints");
  }

  private static HttpResponse<String> payWhileItsMemberIsKilled() {
    List<CompanionMember> members = etcd.cluster().members();
    try (CallRecording calls = etcd.cluster().recordCalls()) {
      members.forEach(CompanionMember::pause);
      var response = CompletableFuture.supplyAsync(() -> get("/pay"));
      var held =
          await()
              .until(
                  () ->
                      calls.waiting().stream()
                          .filter(call -> call.method().endsWith("Txn"))
                          .findAny(),
                  Optional::isPresent);
      members.stream()
          .filter(each -> each.name().equals(held.get().member()))
          .forEach(CompanionMember::kill);
      members.forEach(CompanionMember::resume);
      return response.join();
    }
  }

  @Test
  void actuatorShowsTheKeyOfAPropertyButNoSecret() {
    shop.etcd().kv().put("config/shop/mail/password", "top-secret");

    await()
        .untilAsserted(
            () ->
                assertThat(get("/actuator/env").body())
                    .contains("config/shop/mail/password")
                    .doesNotContain("top-secret"));
    assertThat(get("/actuator/configprops/rondo.etcd").body())
        .contains("password")
        .doesNotContain("top-secret");
  }

  private static HttpResponse<String> get(String path) {
    URI uri = URI.create("http://127.0.0.1:" + shop.property("local.server.port") + path);
    return HTTP.sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).join();
  }

  @EnableAutoConfiguration
  @RestController
  static class Web extends SpanHandler {
    private final List<MutableSpan> spans = new CopyOnWriteArrayList<>();

    @GetMapping("/pay")
    void pay() {
      shop.etcd().kv().put("orders/17", "paid");
    }

    @Override
    public boolean end(TraceContext context, MutableSpan span, Cause cause) {
      return spans.add(span);
    }

    Optional<MutableSpan> span(String name) {
      return spans.stream().filter(span -> name.equals(span.name())).findFirst();
    }
  }
}
