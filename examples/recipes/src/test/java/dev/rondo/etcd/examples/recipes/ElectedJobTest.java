package dev.rondo.etcd.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.companion.CompanionExtension;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class ElectedJobTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @RegisterExtension final CompanionExtension servers = CompanionExtension.members(3);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Map<String, Future<?>> jobs = new HashMap<>();
  private Etcd etcd;

  @BeforeEach
  void startTwoJobs() {
    // Exactly-once writes let the puts of this test outlast a failover.
    etcd = Etcd.builder().endpoints(servers.endpoints()).exactlyOnce().build();
    for (String name : List.of("a", "b")) {
      jobs.put(name, threads.submit(() -> runJob(name)));
    }
    await().atMost(PATIENCE).until(() -> leader().isPresent());
  }

  @AfterEach
  void stopTheJobs() throws InterruptedException {
    threads.shutdownNow();
    boolean haveEnded = threads.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    etcd.close();
    assertThat(haveEnded).isTrue();
  }

  @Test
  void billsEachOrderOnceWhenTheLeaderOfEtcdIsKilled() {
    placeOrders(0, 20);
    await().atMost(PATIENCE).until(() -> !billed().isEmpty());

    servers.cluster().awaitLeader().kill();
    placeOrders(20, 40);

    await().atMost(PATIENCE).until(() -> billed().size() == 40);
    assertThat(billed()).allMatch(order -> order.version() == 1, "was written once");
  }

  @Test
  void theOtherJobTakesOverWhenTheElectedOneStops() {
    String first = leader().orElseThrow();

    jobs.get(first).cancel(true);
    await().atMost(PATIENCE).until(() -> !leader().orElse(first).equals(first));
    placeOrders(0, 3);

    await().atMost(PATIENCE).until(() -> billed().size() == 3);
  }

  /** Gives each job its own client, as if each job ran in a separate process. */
  private Void runJob(String name) throws InterruptedException {
    try (Etcd own = Etcd.builder().endpoints(servers.endpoints()).build()) {
      new ElectedJob(own, name).run();
      return null;
    }
  }

  private void placeOrders(int from, int to) {
    for (int id = from; id < to; id++) {
      etcd.kv().put("orders/open/" + id, "12.50");
    }
  }

  private List<KeyValue> billed() {
    return etcd.kv().get(KeyRange.prefix("orders/billed/")).kvs();
  }

  private Optional<String> leader() {
    return etcd.coordination()
        .election("locks/billing")
        .leader()
        .map(found -> found.value().utf8());
  }
}
