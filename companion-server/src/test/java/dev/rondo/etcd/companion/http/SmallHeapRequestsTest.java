package dev.rondo.etcd.companion.http;

import static dev.rondo.etcd.companion.http.SmallHeapServer.NO_MEMORY;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.util.ArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the requests of HTTP/1 and HTTP/2 do not fill a heap of 96 MiB beside a full store.
 */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Slow
@FullRun.Heavy
class SmallHeapRequestsTest {
  private static final String RANGE = "/v3/kv/range";
  private static final String TXN = "/v3/kv/txn";

  private static SmallHeapServer server;

  @BeforeAll
  static void start() throws IOException {
    server = new SmallHeapServer(3);
    server.fill(1, 1_000_000);
  }

  @AfterEach
  void theServerRecovers() throws IOException {
    server.disconnect();
  }

  @AfterAll
  static void stop() throws IOException {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void longListsAreRefusedWhileTheyAreParsed(int turn) throws IOException {
    var inner = "{'request_txn':{'compare':" + list(40, "{}") + "}}";
    var middle = "{'request_txn':{'success':" + list(150, inner) + "}}";

    awaitRefusal(
        turn,
        TXN,
        "{'compare':" + list(1_000_000, "{}") + "}",
        "etcdserver: too many operations in txn request");
    awaitRefusal(
        turn,
        "/v3/cluster/member/add",
        "{'peerURLs':" + list(1_000_000, "'a'") + "}",
        "the field peerURLs has more than 16384 elements");
    awaitRefusal(turn, TXN, "{'success':" + list(150, middle) + "}", NO_MEMORY);
    awaitRefusal(turn, "/v3/watch", "{'create_request':{'key':'eg=='}}".repeat(120_000), NO_MEMORY);
  }

  @Test
  void unfinishedBodiesShareOneBudgetAndLeaveRoomForSmallRequests() throws IOException {
    var body = "{}" + " ".repeat(4_000_000);
    var clients = new ArrayList<RawClient>();

    for (int turn = 0; turn < 40; turn++) {
      clients.add(server.connect(turn).begin(RANGE, body));
    }

    assertThat(post(0, RANGE, "{'key':'eg=='}")).contains("revision");
    // Two bodies fit. With a budget for each member, six would.
    assertThat(clients.stream().map(SmallHeapRequestsTest::finish))
        .anyMatch(response -> response.contains(NO_MEMORY))
        .filteredOn(response -> response.contains("key is not provided"))
        .hasSizeLessThan(6);
  }

  private static String finish(RawClient client) {
    try {
      return client.finish().response();
    } catch (IOException e) {
      return "disconnected"; // on a busy machine, the time for the body may be over
    }
  }

  /** Tries again if the previous request has not given its memory back yet. */
  private static void awaitRefusal(int turn, String path, String body, String refusal) {
    await().untilAsserted(() -> assertThat(post(turn, path, body)).contains(refusal));
  }

  private static String post(int turn, String path, String body) throws IOException {
    return server.connect(turn).post(path, body).response();
  }

  private static String list(int length, String element) {
    return "[" + String.join(",", nCopies(length, element)) + "]";
  }
}
