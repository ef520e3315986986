package dev.rondo.etcd.integration.login;

import static dev.rondo.etcd.integration.Guarded.ALICE;
import static dev.rondo.etcd.integration.Guarded.ALICE_PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a fleet can log in at once, with etcd's default cost of a hash. */
@Timeout(400)
@FullRun.Heavy
class LoginBurstTest {
  private static final int CLIENTS = 200;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final List<Runnable> closers = new ArrayList<>();

  @AfterEach
  void closeClients() {
    closers.forEach(Runnable::run);
  }

  @ParameterizedTest(name = "{0} members, jetcd''s API: {1}")
  @CsvSource({"1, false", "3, false", "1, true", "3, true"})
  void concurrentLoginsCostEtcdLittleMoreCpuThanSequentialLogins(int members, boolean isJetcd) {
    try (Guarded guarded =
        Guarded.guard(EtcdBackend.ofVersion("3.7").cluster().members(members).start())) {
      EtcdCluster cluster = guarded.cluster;
      double needed =
          cpuSeconds(
              cluster,
              () ->
                  IntStream.range(0, CLIENTS).forEach(i -> Guarded.aliceToken(cluster.member(0))));
      var views = cluster.members().stream().map(OperatorView::new).toList();
      var reads =
          Stream.generate(() -> isJetcd ? jetcdRead(cluster) : read(guarded))
              .limit(CLIENTS)
              .toList();

      double used =
          cpuSeconds(
              cluster,
              () -> {
                var started =
                    reads.stream().map(Supplier::get).toArray(CompletableFuture<?>[]::new);
                assertThat(CompletableFuture.allOf(started)).succeedsWithin(LIMIT);
              });

      System.out.printf(
          "%d members, jetcd's API %s: %s logins for %.1f s of CPU, and %.1f s for one login after the other%n",
          members,
          isJetcd,
          views.stream().map(view -> view.requests("Authenticate")).toList(),
          used,
          needed);
      assertThat(used).isLessThanOrEqualTo(1.5 * needed);
    }
  }

  private Supplier<CompletableFuture<?>> read(Guarded guarded) {
    Etcd etcd = guarded.alice();
    closers.add(etcd::close);
    return () -> etcd.kv().with(call -> call.timeout(LIMIT)).async().get("a/key");
  }

  private Supplier<CompletableFuture<?>> jetcdRead(EtcdCluster cluster) {
    Client client =
        Client.builder()
            .endpoints(cluster.endpoints().toArray(String[]::new))
            .user(bytes(ALICE))
            .password(bytes(ALICE_PASSWORD))
            .build();
    closers.add(client::close);
    return () -> client.getKVClient().get(bytes("a/key"));
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  private static double cpuSeconds(EtcdCluster cluster, Runnable work) {
    long before = cpuMillis(cluster);
    work.run();
    return (cpuMillis(cluster) - before) / 1e3;
  }

  private static long cpuMillis(EtcdCluster cluster) {
    return cluster.members().stream()
        .mapToLong(member -> member.process().info().totalCpuDuration().orElseThrow().toMillis())
        .sum();
  }
}
