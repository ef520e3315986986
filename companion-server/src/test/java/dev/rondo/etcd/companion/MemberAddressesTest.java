package dev.rondo.etcd.companion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.testing.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a member with two URLs for clients and one for metrics. */
@Timeout(120)
@Slow
class MemberAddressesTest {
  private static final String ANY_PORT = "http://127.0.0.1:0";

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();
  private final CompanionClusterBuilder builder =
      CompanionCluster.builder()
          .member(0, member -> member.listenForMetrics(ANY_PORT).alsoListen(ANY_PORT));

  @Test
  void servesClientsAtEveryClientUrlButNotAtTheMetricsUrl() {
    try (var cluster = builder.start();
        var first = CompanionClient.of(cluster.member(0));
        var second = CompanionClient.of(cluster.member(0).endpoints().get(1));
        var metrics = CompanionClient.of(cluster.member(0).metricsUrls().get(0))) {
      first.put("key", "value");

      assertThat(second.get("key")).isEqualTo("value");
      assertThat(second.members().get(0).getClientURLsList())
          .isEqualTo(cluster.member(0).endpoints());
      assertThatThrownBy(() -> metrics.get("key")).hasMessageStartingWith("UNIMPLEMENTED");
      assertThat(get(cluster.member(0).metricsUrls().get(0) + "/version").join()).isEqualTo(404);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"kill", "stop"})
  void allUrlsRefuseConnectionsWhileAMemberIsDownAndServeAfterARestart(String fault) {
    try (var cluster = builder.start()) {
      var member = cluster.member(0);

      Runnable end = fault.equals("kill") ? member::kill : member::stop;
      end.run();

      assertThat(CompanionClient.areRefused(urls(member))).isTrue();
      member.restart();
      assertThat(metrics(member)).allMatch(status -> status.join() == 200);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"pause", "slowDown"})
  void aPausedOrSlowMemberHoldsResponsesAtAllUrls(String fault) {
    try (var cluster = builder.start()) {
      var member = cluster.member(0);

      Runnable hold =
          fault.equals("pause") ? member::pause : () -> member.slowDown(Duration.ofHours(1));
      hold.run();

      var held = metrics(member);
      var any = CompletableFuture.anyOf(held.toArray(CompletableFuture<?>[]::new));
      assertThatThrownBy(() -> any.get(300, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      member.resume();
      member.heal();
      assertThat(held).allMatch(status -> status.join() == 200);
    }
  }

  @Test
  void reportsAnAdditionalPortThatIsInUse() throws IOException {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var address = "127.0.0.1:" + taken.getLocalPort();
      builder.member(0, member -> member.alsoListen("http://" + address));

      assertThatThrownBy(builder::start).hasMessageStartingWith("cannot listen on " + address);
    }
  }

  @Test
  void urlsThatCannotBeServedAreRefused() {
    assertThatThrownBy(() -> builder.member(0, member -> member.alsoListen("127.0.0.1:1")))
        .hasMessage("url must have the form http://host:port or https://host:port");
    assertThatThrownBy(builder.member(0, member -> member.alsoListen("https://127.0.0.1:0"))::start)
        .hasMessage("m0 has an https URL, but the cluster has no TLS; call tls() on the builder");
  }

  private static List<String> urls(CompanionMember member) {
    var urls = Stream.concat(member.endpoints().stream(), member.metricsUrls().stream()).toList();
    assertThat(urls).hasSize(3).doesNotHaveDuplicates();
    return urls;
  }

  private List<CompletableFuture<Integer>> metrics(CompanionMember member) {
    return urls(member).stream().map(url -> get(url + "/metrics")).toList();
  }

  private CompletableFuture<Integer> get(String url) {
    var request = HttpRequest.newBuilder(URI.create(url)).build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
        .thenApply(HttpResponse::statusCode);
  }
}
