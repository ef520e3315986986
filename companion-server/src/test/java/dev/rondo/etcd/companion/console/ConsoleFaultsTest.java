package dev.rondo.etcd.companion.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.Slow;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
@Slow
class ConsoleFaultsTest {
  private static CompanionCluster start(int members) {
    return CompanionCluster.builder().members(members).console(0, ConsoleClient.TOKEN).start();
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      textBlock =
          """
      kill,             'running':false,   is down; restart it first,             restart
      pause,            'paused':true,     is already paused,   resume
      isolate,          'isolated':true,   is already isolated, heal
      delay?millis=200, 'delayMillis':200, is already delayed; heal it first,  heal
      slow?millis=150,  'slowMillis':150,  is already slow; heal it first,     heal
      """)
  void rejectsOneOfTwoIdenticalConcurrentFaults(
      String fault, String state, String reason, String cure) throws IOException {
    try (var cluster = start(1)) {
      var console = new ConsoleClient(cluster);

      var first = console.send("POST /members/m0/" + fault);
      var second = console.send("POST /members/m0/" + fault);

      assertThat(List.of(ConsoleClient.response(first), ConsoleClient.response(second)))
          .contains("409 {'error':'m0 " + reason + "'}")
          .anyMatch(response -> response.startsWith("200") && response.contains(state));
      assertThat(console.call("GET /members")).contains(state);
      assertThat(console.call("POST /members/m0/" + cure)).startsWith("200").doesNotContain(state);
    }
  }

  @Test
  void theLeadershipMovesAndADelaySlowsTheMember() throws IOException {
    try (var cluster = start(3)) {
      var console = new ConsoleClient(cluster);
      var before = cluster.leader();

      assertThat(console.call("POST /members/follower/lead")).contains("'leader':true");
      assertThat(cluster.leader()).isNotSameAs(before);

      cluster.awaitReady(Duration.ofMinutes(1));
      console.call("POST /members/" + before.name() + "/delay?millis=100");
      try (var recording = cluster.recordCalls()) {
        var put = URI.create(before.endpoint() + "/v3/kv/put").toURL().openConnection();
        put.setDoOutput(true);
        put.getOutputStream().write("{\"key\":\"YQ==\"}".getBytes(UTF_8));
        put.getInputStream().close();
        var call = recording.takeEnded().get(0);
        assertThat(Duration.ofNanos(call.endNanos() - call.startNanos()))
            .isGreaterThan(Duration.ofMillis(200));
      }
    }
  }

  @Test
  void theEventStreamDeliversEachEventOnce() throws IOException {
    try (var cluster = start(1);
        var stream = new ConsoleClient(cluster).send("GET /events")) {
      var frames = ConsoleClient.frames(stream);
      var types = new ArrayList<String>();

      readUntil("elected", frames, types);
      cluster.member(0).pause();
      cluster.member(0).kill();
      readUntil("killed", frames, types);

      assertThat(types).containsExactly("started", "elected", "paused", "killed");
    }
  }

  private static void readUntil(String type, Iterator<JsonObject> frames, List<String> types) {
    while (!types.contains(type)) {
      for (var event : frames.next().getAsJsonArray("events")) {
        types.add(event.getAsJsonObject().get("type").getAsString());
      }
    }
  }

  @Test
  void theConsoleIsOffByDefaultAndEndsWithItsCluster() throws IOException {
    try (var cluster = CompanionCluster.builder().start()) {
      assertThat(cluster.consoleUrl()).isEmpty();
    }
    Socket stream;
    try (var cluster = start(1)) {
      stream = new ConsoleClient(cluster).send("GET /events");
      assertThat(stream.getInputStream().read()).isPositive();
    }

    assertThat(ConsoleClient.response(stream)).startsWith("200 data: ");
  }
}
