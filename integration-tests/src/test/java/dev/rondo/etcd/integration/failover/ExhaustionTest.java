package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.integration.Scarcity;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests a process that runs out of memory or threads for a while, and loses its connection
 * meanwhile.
 */
@Timeout(120)
@FullRun.Heavy
class ExhaustionTest {
  private static final String BEGIN = "begin";
  private static final String END = "end";

  /** Long enough to connect and make a call. */
  private static final Duration BETWEEN_CUTS = Duration.ofMillis(100);

  @ParameterizedTest
  @EnumSource
  void aClientRecoversAfterRunningOutOfMemoryOrThreads(Scarcity resource) throws Exception {
    EtcdBackend backend = EtcdBackend.companion();
    try (EtcdCluster cluster = backend.cluster().proxied().start();
        Etcd other = Etcd.builder().endpoints(cluster.member(0).directEndpoint()).build()) {
      TcpProxy bridge = cluster.member(0).proxy();
      CompletableFuture<ProgramResult> program =
          CompletableFuture.supplyAsync(
              // localhost instead of an address, because the lookup needs a thread
              () -> run(resource, "http://localhost:" + bridge.port()));
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> program.isDone() || other.kv().get(BEGIN).isPresent());

      await()
          .atMost(Duration.ofSeconds(60))
          .pollInterval(BETWEEN_CUTS)
          .until(
              () -> {
                bridge.cut();
                return program.isDone() || other.kv().get(END).isPresent();
              });

      ProgramResult programResult = program.get(90, TimeUnit.SECONDS);
      assertThat(programResult.output()).contains("it works again");
    }
  }

  private static ProgramResult run(Scarcity resource, String endpoint) {
    try {
      return JavaProgram.run(
          JavaProgram.LIMIT,
          Scarcity.LIMITED,
          List.of(
              resource.option(),
              "-XX:-OmitStackTraceInFastThrow",
              "-cp",
              System.getProperty("java.class.path"),
              Exhausted.class.getName(),
              resource.name(),
              endpoint));
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** Uses up a resource for three seconds. */
  static final class Exhausted {
    private Exhausted() {}

    @SuppressWarnings("SystemOut")
    public static void main(String[] arguments) throws Exception {
      CountDownLatch release = new CountDownLatch(1);
      try (Etcd client = Etcd.builder().endpoints(arguments[1]).build()) {
        KvClient kv = client.kv().with(call -> call.idempotent(true));
        kv.put(BEGIN, "");
        // The JVM never retries to load a class after an OutOfMemoryError, so load all classes now.
        kv.get(BEGIN);
        for (int i = 0; i < 10; i++) { // so that the client has no idle thread
          var unused = kv.async().get(BEGIN).thenRun(() -> Scarcity.sleepUntil(release));
        }
        Runnable giveBack = Scarcity.valueOf(arguments[0]).exhaust(release);
        TimeUnit.SECONDS.sleep(3);
        giveBack.run();
        release.countDown();

        putAtLast(kv);
        kv.async().get(END).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        System.out.println("it works again");
      }
    }

    /** Writes the last key. Calls that were in flight during the shortage may fail before. */
    private static void putAtLast(KvClient kv) {
      for (int tries = 1; ; tries++) {
        try {
          kv.with(call -> call.timeout(Duration.ofSeconds(5))).put(END, "");
          return;
        } catch (EtcdException e) {
          if (tries == 5) {
            throw e;
          }
        }
      }
    }
  }
}
