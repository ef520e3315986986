package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Leadership;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests in a JVM with a small heap a lock whose name is the prefix of 140 MB of records. */
@FullRun.Heavy
class ManyForeignKeysTest {
  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#real")
  @Timeout(600)
  void locksAndElectionsWorkIn64MbAbove140000Records(EtcdBackend backend)
      throws IOException, InterruptedException {
    try (SingleMember member = SingleMember.start(backend)) {
      lockAboveRecords(member.kv(), member.cluster());
    }
  }

  @Test
  @Timeout(600)
  void theyAlsoWorkWithAuthenticationBeforeEtcd37() throws IOException, InterruptedException {
    EtcdBackend old =
        EtcdBackend.ofVersions("3.4 to 3.6", version -> !version.isAtLeast(3, 7)).get(0);
    try (Guarded guarded = Guarded.start(old);
        Etcd root = guarded.root()) {
      lockAboveRecords(root.kv(), guarded.cluster, "-Dauthenticate=true");
    }
  }

  private static void lockAboveRecords(KvClient kv, EtcdCluster cluster, String... options)
      throws IOException, InterruptedException {
    String value = "x".repeat(1024);
    for (int batch = 0; batch < 28; batch++) {
      Map<String, String> records = new HashMap<>();
      for (int i = 0; i < 5000; i++) {
        records.put("orders/" + (batch * 5000 + i), value);
      }
      kv.putAll(records);
    }
    List<String> arguments = new ArrayList<>(List.of("-Xmx64m", "-XX:+ExitOnOutOfMemoryError"));
    arguments.addAll(List.of(options));
    arguments.add("-Dorg.slf4j.simpleLogger.log.dev.rondo.etcd.coordination=warn");
    arguments.addAll(JavaProgram.arguments(Program.class, cluster.endpoints()));

    ProgramResult result = JavaProgram.run(Duration.ofMinutes(3), List.of(), arguments);

    System.out.println(cluster + ": " + result.output());
    assertThat(result.code()).as(result.output()).isZero();
    assertThat(result.output())
        .contains("holders: 1", "acquired while held: false", "leader: me")
        .containsOnlyOnce("shares its prefix");
  }

  static final class Program {
    public static void main(String[] endpoints) {
      var builder = Etcd.builder().endpoints(endpoints);
      if (Boolean.getBoolean("authenticate")) {
        builder.user(Guarded.ROOT, Guarded.ROOT_PASSWORD);
      }
      try (Etcd etcd = builder.build()) {
        CoordinationClient coordination = etcd.coordination().with(call -> call.timeout(PATIENCE));
        Lock lock = coordination.lock("orders");
        timed("first tryAcquire", lock::tryAcquire).orElseThrow().close();
        HeldLock held = timed("acquire", () -> lock.acquire(PATIENCE));

        List<CompletableFuture<Void>> waiters = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
          waiters.add(lock.acquireAsync(Duration.ofMinutes(2)).thenAccept(HeldLock::close));
        }
        System.out.println("acquired while held: " + lock.tryAcquire().isPresent());
        System.out.println("holders: " + lock.holders().size());
        held.close();
        timed("four handovers", () -> waiters.stream().map(CompletableFuture::join).toList());

        coordination.readLock("orders").acquire(PATIENCE).close();
        coordination.semaphore("orders", 2).acquire(PATIENCE).close();
        try (Leadership unused = coordination.election("orders").campaign("me", PATIENCE)) {
          var seen = new CompletableFuture<String>();
          coordination
              .election("orders")
              .observe(leader -> leader.ifPresent(kv -> seen.complete(kv.value().utf8())));
          System.out.println("leader: " + seen.join());
        }
      }
    }

    private static <T> T timed(String step, Supplier<T> call) {
      long start = System.nanoTime();
      T result = call.get();
      System.out.println(step + ": " + (System.nanoTime() - start) / 1_000_000 + " ms");
      return result;
    }
  }
}
