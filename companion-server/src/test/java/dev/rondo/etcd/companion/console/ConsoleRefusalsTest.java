package dev.rondo.etcd.companion.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionExtension;
import dev.rondo.etcd.testing.Slow;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
@Slow
class ConsoleRefusalsTest {
  @RegisterExtension
  static final CompanionExtension etcd =
      CompanionExtension.of(cluster -> cluster.console(0, ConsoleClient.TOKEN));

  private final ConsoleClient console = new ConsoleClient(etcd.cluster());

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      POST /members/m7/kill                     | 404 | use one of: leader, follower, m0
      POST /members/%zz/kill                    | 400 | invalid percent-encoding
      POST /members/m0/explode                  | 404 | use one of: kill, restart
      POST /members/follower/kill               | 409 | no follower at this moment
      POST /members/m0/resume                   | 409 | m0 is not paused
      POST /members/m0/heal                     | 409 | neither isolated nor delayed
      POST /members/leader/lead                 | 409 | m0 is already the leader
      POST /members/m0/pause?millis=5           | 400 | pause takes no parameters
      POST /members/m0/delay                    | 400 | from 1 to 60000
      POST /members/m0/delay?millis=-1          | 400 | from 1 to 60000
      POST /members/m0/delay?millis=60001       | 400 | from 1 to 60000
      POST /members/m0/delay?millis=99999999999 | 400 | from 1 to 60000
      POST /members/m0/delay?millis=1&millis=2  | 400 | from 1 to 60000
      POST /members/m0/slow                     | 400 | slow takes one parameter
      POST /members/m0/slow?millis=0            | 400 | from 1 to 60000
      POST /members/m0/slow?millis=60001        | 400 | from 1 to 60000
      GET /members/m0/kill                      | 405 | use POST
      POST /members                             | 405 | use GET
      GET /../page.js                           | 404 | no such path
      nonsense                                  | 400 | not valid HTTP
      """)
  void rejectsAnInvalidRequestAndChangesNothing(String request, String status, String reason)
      throws IOException {
    var before = console.call("GET /members");

    assertThat(console.call(request)).startsWith(status).contains(reason);

    assertThat(console.call("GET /members")).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource({
    "Authorization:, send the token as",
    "Authorization: Basic test-token, send the token as",
    "Authorization: Bearer test-toke, the token is wrong",
    "Authorization: Bearer TEST-TOKEN, the token is wrong"
  })
  void accessIsReadOnlyWithoutAValidToken(String header, String reason) throws IOException {
    assertThat(console.call("POST /members/m0/kill", header)).startsWith("401").contains(reason);

    assertThat(console.call("GET /members", header)).contains("'running':true");
  }

  @ParameterizedTest
  @CsvSource({
    "Origin: http://other.test, other sites",
    "Origin: http://localhost:1, other sites",
    "Origin: null, other sites",
    "Sec-Fetch-Site: cross-site, other sites",
    "Sec-Fetch-Site: same-site, other sites",
    "Host: other.test, the host must be",
    "Host: localhost.other.test, the host must be",
    "Host:, the host must be"
  })
  void rejectsCrossSiteRequestsAndForeignHostHeaders(String header, String reason)
      throws IOException {
    for (var request : List.of("POST /members/m0/kill", "GET /members", "GET /events")) {
      assertThat(console.call(request, header)).startsWith("403").contains(reason);
    }

    assertThat(etcd.cluster().member(0).isRunning()).isTrue();
  }

  @Test
  void theSeventeenthViewerIsRefusedUntilAnotherLeaves() throws IOException {
    var viewers = new ArrayList<Socket>();
    for (int i = 0; i < 16; i++) {
      viewers.add(console.send("GET /events"));
      assertThat(ConsoleClient.frames(viewers.get(i))).hasNext();
    }

    assertThat(console.call("GET /events")).startsWith("503").contains("close another console tab");

    for (var viewer : viewers) {
      viewer.close();
    }
    await()
        .until(
            () -> {
              try (var viewer = console.send("GET /events")) {
                return ConsoleClient.frames(viewer).hasNext();
              }
            });
  }

  @Test
  void reportsAPortThatIsInUse() {
    assertThatThrownBy(CompanionCluster.builder().console(console.port(), "a")::start)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageStartingWith("the console cannot listen on 127.0.0.1:" + console.port());
  }
}
