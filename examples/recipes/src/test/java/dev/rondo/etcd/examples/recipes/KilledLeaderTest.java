package dev.rondo.etcd.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.examples.recipes.LiveConfiguration.Limits;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each program while etcd loses its leader: on the companion, and in a long run on etcd. */
@Slow
@ParameterizedClass
@MethodSource("servers")
@FullRun.Scenarios
class KilledLeaderTest {
  @Parameter String server;

  private AutoCloseable cluster;
  private Etcd etcd;
  private List<String> endpoints;
  private Runnable killLeader;
  private KvClient kv;

  static List<String> servers() {
    return Lengths.areFull() ? List.of("companion", "etcd") : List.of("companion");
  }

  @BeforeEach
  void start() {
    if (server.equals("companion")) {
      CompanionCluster companion = CompanionCluster.builder().members(3).start();
      cluster = companion;
      endpoints = companion.endpoints();
      killLeader = () -> companion.awaitLeader().kill();
    } else {
      EtcdCluster real = EtcdBackend.any().cluster().members(3).start();
      cluster = real;
      endpoints = real.endpoints();
      killLeader = () -> real.awaitLeader().kill();
    }
    etcd = Etcd.builder().endpoints(endpoints).exactlyOnce().build();
    kv = etcd.kv();
  }

  @AfterEach
  void stop() throws Exception {
    if (cluster != null) { // there is none if the test is skipped
      etcd.close();
      cluster.close();
    }
  }

  @Test
  void theConfigurationAppliesValidValuesAndIgnoresInvalidOnes() throws IOException {
    String key = "config/limits/orders";
    try (var program = new RecipeProcess(LiveConfiguration.class, endpoints)) {
      program.awaitOutput("working with Limits[maxOrders=100, timeoutMillis=2000]");
      LiveConfiguration.limits(etcd).put("orders", new Limits(7, 1_000));
      program.awaitOutput("working with Limits[maxOrders=7, timeoutMillis=1000]");

      killLeader.run();

      for (String invalid :
          List.of(
              "{\"maxOrders\": 0, \"timeoutMillis\": 1}", "{\"maxOrders\": 8}", "{", "null", "")) {
        program.awaitOutput("at revision " + kv.put(key, invalid).header().revision() + ", cannot");
      }
      program.awaitOutput("working with Limits[maxOrders=7, timeoutMillis=1000]");
      kv.put(key, "{\"maxOrders\": 9, \"timeoutMillis\": 3000}\n");
      program.awaitOutput("working with Limits[maxOrders=9, timeoutMillis=3000]");
      kv.delete(key);
      program.awaitOutput("working with Limits[maxOrders=100, timeoutMillis=2000]");
    }
  }

  @Test
  void theElectedJobContinuesBilling() throws IOException {
    kv.put("orders/open/17", "12.50");
    try (var program = new RecipeProcess(ElectedJob.class, endpoints, "a")) {
      program.awaitOutput("a has billed order 17");

      killLeader.run();
      kv.put("orders/open/18", "3.00");

      await().until(() -> kv.get("orders/billed/18").isPresent());
      assertThat(kv.get(KeyRange.prefix("orders/")).kvs())
          .map(order -> order.key().utf8() + "=" + order.value().utf8())
          .containsExactly("orders/billed/17=12.50", "orders/billed/18=3.00");
    }
  }

  @Test
  void theWorkQueueMovesABadJobToFailedAndContinues() throws IOException {
    kv.put("jobs/waiting/bad", "many");
    kv.put("jobs/waiting/first", "3\n");
    try (var program = new RecipeProcess(WorkQueue.class, endpoints, "a")) {
      program.awaitOutput("job first gives 9");

      killLeader.run();
      kv.put("jobs/waiting/second", "4");

      program.awaitOutput("job second gives 16");
      await()
          .untilAsserted(
              () ->
                  assertThat(kv.get(KeyRange.prefix("jobs/")).kvs())
                      .map(job -> job.key().utf8() + "=" + job.value().utf8())
                      .containsExactly("jobs/failed/bad=many"));
    }
  }

  @Test
  void theWorkQueueSkipsAJobThatIsTooLargeForItsTransactions() throws IOException {
    kv.with(call -> call.exactlyOnce(false)).put("jobs/waiting/" + "x".repeat(600_000), "1");
    kv.put("jobs/waiting/next", "3");

    try (var program = new RecipeProcess(WorkQueue.class, endpoints, "a")) {
      program.awaitOutput("skipping a job");
      program.awaitOutput("job next gives 9");
    }
  }

  @Test
  void theShardsAreDividedAndThoseOfAKilledProcessAreTakenOver() throws IOException {
    try (var first = new RecipeProcess(Shards.class, endpoints, "a")) {
      first.awaitOutput("a owns [0, 1, 2, 3, 4, 5, 6, 7]");
      try (var second = new RecipeProcess(Shards.class, endpoints, "b")) {
        second.awaitOutput("b owns [1, 5, 6]");
        first.awaitOutput("a owns [0, 2, 3, 4, 7]");
      }

      killLeader.run();

      await().atMost(Duration.ofSeconds(60)).until(() -> owners().equals(Set.of("a")));
      long count = kv.get("shards/counts/1").orElseThrow().version();
      await().until(() -> kv.get("shards/counts/1").orElseThrow().version() > count);
      assertThat(kv.get(KeyRange.prefix("shards/counts/")).kvs())
          .hasSize(Shards.COUNT)
          .allMatch(shard -> shard.value(Codec.int64()) == shard.version(), "has lost no count");
    }
  }

  private Set<String> owners() {
    return IntStream.range(0, Shards.COUNT)
        .mapToObj(shard -> etcd.coordination().lock(Shards.OWNERS + shard).holders())
        .map(holders -> holders.isEmpty() ? "nobody" : holders.get(0).name().orElseThrow())
        .collect(Collectors.toSet());
  }
}
