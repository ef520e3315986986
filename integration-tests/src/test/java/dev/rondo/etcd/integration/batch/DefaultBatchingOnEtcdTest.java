package dev.rondo.etcd.integration.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests many concurrent gets on real etcd, from a client without an interceptor. */
@ParameterizedClass
@MethodSource("servers")
@Timeout(120)
class DefaultBatchingOnEtcdTest {
  private static final Pattern TXNS =
      Pattern.compile("grpc_server_started_total\\{grpc_method=\"Txn\".*} (\\S+)");

  @Parameter BatchServer server;

  static Stream<BatchServer> servers() {
    return BatchServer.ofEach();
  }

  private EtcdMember member() {
    return server.cluster.member(0);
  }

  private double transactions() {
    var found = TXNS.matcher(member().metrics());
    return found.find() ? Double.parseDouble(found.group(1)) : 0;
  }

  private static List<? extends CompletableFuture<?>> burst(AsyncKvClient kv, int gets) {
    return IntStream.range(0, gets).mapToObj(i -> kv.get("a/k" + i)).toList();
  }

  /** Some versions show their version only to an authenticated user, and some only to root. */
  @Test
  void concurrentGetsBecomeTransactions() {
    try (Etcd etcd = server.client().build()) {
      etcd.kv().put("a/k7", "seven");
      IntStream.range(0, 100).forEach(i -> etcd.kv().get("a/k7"));
      double before = transactions();

      await()
          .pollInterval(Duration.ofMillis(1))
          .until(
              () -> {
                var gets = IntStream.range(0, 500).mapToObj(i -> etcd.kv().async().get("a/k" + i));
                assertThat(gets.toList().stream().flatMap(get -> get.join().stream()))
                    .map(found -> found.value().utf8())
                    .containsExactly("seven");
                return transactions() > before + 20; // more than the probes account for
              });
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFloodOfCancelledGetsDisturbsNeitherOtherCallsNorEtcd(boolean isBatching)
      throws IOException {
    Queue<ConnectionEvent> events = new ConcurrentLinkedQueue<>();
    AtomicBoolean isOver = new AtomicBoolean();
    int loggedBefore = Files.readString(member().log()).length();
    try (Etcd etcd = server.client().listener(events::add).build()) {
      etcd.kv().put("a/other", "");
      AsyncKvClient flooding = etcd.kv().async().with(call -> call.batching(isBatching));
      Thread flood =
          new Thread(
              () -> {
                while (!isOver.get()) {
                  burst(flooding, 128).forEach(get -> get.cancel(true));
                }
              });
      flood.start();
      try {
        for (int i = 0; i < 30; i++) {
          etcd.kv().put("a/other", "v" + i);
          assertThat(etcd.kv().get("a/other").orElseThrow().value().utf8()).isEqualTo("v" + i);
        }
      } finally {
        isOver.set(true);
      }
      await().until(() -> !flood.isAlive());

      assertThat(events).noneMatch(ConnectionEvent.ChannelReplaced.class::isInstance);
      assertThat(Files.readString(member().log()).substring(loggedBefore))
          .doesNotContain("unexpected error during readonly txn");
      etcd.close(Duration.ofSeconds(30)); // lets the last batches finish
    }
  }
}
