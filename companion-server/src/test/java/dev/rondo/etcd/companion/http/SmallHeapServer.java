package dev.rondo.etcd.companion.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import java.io.IOException;
import java.io.OutputStream;
import java.net.http.HttpClient.Version;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A cluster in a JVM with a heap of 96 MiB, which ends at its first lack of memory. */
final class SmallHeapServer implements AutoCloseable {
  static final String NO_MEMORY = "too little memory for HTTP";

  private final List<RawClient> clients = new ArrayList<>();
  private final Process process;
  private final List<String> endpoints;

  SmallHeapServer(int members) throws IOException {
    var arguments =
        new ArrayList<>(
            List.of(
                "-Xmx96m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-Dmembers=" + members));
    arguments.addAll(JavaProgram.arguments(SmallHeapServer.class, List.of()));
    process = JavaProgram.prepare(arguments).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    endpoints = List.of(requireNonNull(process.inputReader(UTF_8).readLine()).split(",", -1));
  }

  /** Connects to the members in turn, with HTTP/1 in even turns and with HTTP/2 in odd ones. */
  RawClient connect(int turn) throws IOException {
    var version = turn % 2 == 0 ? Version.HTTP_1_1 : Version.HTTP_2;
    var client = new RawClient(endpoints.get(turn % endpoints.size()), version);
    clients.add(client);
    return client;
  }

  /** Closes all connections, and waits until the server takes a large body again. */
  void disconnect() throws IOException {
    closeClients();
    var large = "{'key':'eg=='}" + " ".repeat(4_000_000);
    await()
        .untilAsserted(
            () ->
                assertThat(connect(0).post("/v3/kv/range", large).response()).contains("revision"));
  }

  /**
   * Writes {@code width} times {@code width} keys at once until the quota is reached, and returns
   * the number of keys. The first is {@code k0}.
   */
  int fill(int width, int valueLength) {
    var client = GatewayClient.plain(endpoints.get(0));
    var keys = new AtomicInteger();
    Supplier<String> put = () -> put("k" + keys.getAndIncrement(), valueLength);
    while (true) {
      int written = keys.get();
      var response =
          client.post("/v3/kv/txn", txn(width, () -> "{'request_txn':" + txn(width, put) + "}"));
      if (response.statusCode() != 200) {
        assertThat(response.body()).contains("database space exceeded");
        return written;
      }
    }
  }

  private static String txn(int length, Supplier<String> operation) {
    return Stream.generate(operation).limit(length).collect(joining(",", "{'success':[", "]}"));
  }

  private static String put(String key, int valueLength) {
    return "{'request_put':{'key':'%s','value':'%s'}}"
        .formatted(
            Base64.getEncoder().encodeToString(key.getBytes(UTF_8)), "A".repeat(valueLength));
  }

  private void closeClients() throws IOException {
    for (var client : clients) {
      client.close();
    }
    clients.clear();
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    closeClients();
  }

  /** Runs until it is killed, or until the test's JVM has ended. */
  @SuppressWarnings("SystemOut")
  public static void main(String[] arguments) throws IOException {
    try (var cluster =
        CompanionCluster.builder().members(Integer.getInteger("members")).quotaFromHeap().start()) {
      System.out.println(String.join(",", cluster.endpoints()));
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }
}
