package dev.rondo.etcd.companion.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.Slow;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Slow
class BadHttpInputTest {
  private static final String PUT = "POST /v3/kv/put HTTP/1.1\r\n";

  private static CompanionCluster cluster;
  private static GatewayClient client;

  @BeforeAll
  static void start() {
    cluster = CompanionCluster.builder().start();
    client = GatewayClient.plain(cluster.endpoints().get(0));
  }

  @AfterEach
  void theMemberLivesOn() {
    assertThat(client.post("/v3/kv/put", "{'key':'YQ=='}").statusCode()).isEqualTo(200);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      kv/put   | secret                  | the request body is not a valid JSON object
      kv/put   | {'secret':              | the request body is not a valid JSON object
      kv/put   | {'\\usecret':1}         | the request body is not a valid JSON object
      kv/put   | {'x':'secret\\ud800'}   | the request body is not a valid JSON object
      kv/put   | {'x':'secret\tsecret'}  | the request body is not a valid JSON object
      kv/put   | \uFEFF{'key':'YQ=='}    | the request body is not a valid JSON object
      watch    | secret                  | the request body is not a valid JSON object
      kv/put   | {'key':'secret!'}       | the field key must be a string in Base64
      kv/put   | {'lease':'secret'}      | the field lease must be an integer of 64 bits
      kv/put   | {'prev_kv':'secret'}    | the field prev_kv must be true or false
      kv/range | {'sort_order':'secret'} | must be one of [NONE, ASCEND, DESCEND]
      kv/put   | {'key':'','key':''}     | the field key is given twice
      kv/txn   | {'compare':[{'version':1,'lease':1}]} | the fields version and lease exclude each other
      watch    | /* secret */ {}         | the request body is not a valid JSON object
      kv/txn   | {'success':{}}          | must be an array, each element an object
      """)
  void explainsInvalidJsonWithoutEchoingIt(String path, String body, String message) {
    var response = client.post("/v3/" + path, body);

    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.body()).contains(message).doesNotContain("secret");
  }

  @Test
  void refusesEndlessNesting() {
    var response = client.post("/v3/kv/txn", "{'success':[{'request_txn':".repeat(50_000));

    assertThat(response.body()).contains("the request has more than 402 levels");
  }

  @ParameterizedTest
  @ValueSource(strings = {"[", "{'':"})
  void refusesEndlessNestingInAnUnknownField(String level) {
    var response = client.post("/v3/kv/put", "{'x':" + level.repeat(1_000_000));

    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.body()).contains("the request has more than 10000 levels of nesting");
  }

  @Test
  void refusesANumberThatFillsTheBody() {
    var digits = "7".repeat(4_000_000);

    assertThat(client.post("/v3/lease/grant", "{'TTL':" + digits + "}").body())
        .contains("the request body is not a valid JSON object");
    assertThat(client.post("/v3/lease/grant", "{'TTL':'" + digits + "'}").body())
        .contains("the field TTL must be an integer of 64 bits");
  }

  @Test
  void refusesUnknownPathsAndMethods() {
    assertThat(client.get("/v2/keys").statusCode()).isEqualTo(404);
    assertThat(client.get("/v3/kv/range").headers().firstValue("allow")).hasValue("POST");
    assertThat(client.post("/health", "").statusCode()).isEqualTo(405);
  }

  @Test
  void rejectsCrossOriginRequests() {
    var request =
        client.request("/v3/kv/put", "{'key':'YQ=='}").header("Origin", "http://a.invalid");

    assertThat(client.send(request).join().statusCode()).isEqualTo(403);
  }

  @Test
  void refusesAHundredMegabytesBeforeTheyAreSent() throws IOException {
    assertThat(exchange(PUT + "Content-Length: 100000000\r\n\r\n"))
        .startsWith("HTTP/1.1 413")
        .contains("the request body is larger than 4 MiB");
  }

  @Test
  void rejectsAnOversizedChunkedBody() throws IOException {
    var chunk = "10000\r\n" + " ".repeat(0x10000) + "\r\n";

    assertThat(exchange(PUT + "Transfer-Encoding: chunked\r\n\r\n" + chunk.repeat(200)))
        .startsWith("HTTP/1.1 413");
  }

  @Test
  void rejectsAnOversizedRequestLineOrHeaders() throws IOException {
    var endless = "a".repeat(100_000);

    assertThat(exchange("GET /" + endless)).endsWith("the request line is longer than 16 KiB\n");
    assertThat(exchange(PUT + "a: " + endless)).endsWith("the headers are longer than 16 KiB\n");
  }

  @Test
  void rejectsMalformedHttp() throws IOException {
    assertThat(exchange("PING\r\n")).endsWith("the request is not valid HTTP\n");
    assertThat(exchange(PUT + "Content-Length: x\r\n\r\n")).startsWith("HTTP/1.1 400");
  }

  @Test
  void ignoresAMalformedQuery() throws IOException {
    assertThat(exchange("GET /health?%zz HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 200");
  }

  /** The watch also outlives the time that gRPC allows for its handshake. */
  @Test
  void givesUpOnAStalledRequestLineButNotOnAQuietWatch() throws IOException {
    var watch = client.lines(client.request("/v3/watch", "{'create_request':{'key':'dw=='}}"));
    watch.next();

    assertThat(exchange("GET /hea")).startsWith("HTTP/1.1 408");

    client.post("/v3/kv/put", "{'key':'dw=='}");
    assertThat(watch.next()).contains("\"events\"");
  }

  /** Returns all that the member sends until it closes the connection. */
  private static String exchange(String request) throws IOException {
    var endpoint = URI.create(client.endpoint());
    try (var socket = new Socket(endpoint.getHost(), endpoint.getPort())) {
      socket.getOutputStream().write(request.getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }
  }
}
