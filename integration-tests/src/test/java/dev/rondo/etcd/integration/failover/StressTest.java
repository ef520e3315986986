package dev.rondo.etcd.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.Scarcity;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Opens, misuses and closes clients at random, in a process that repeatedly runs out of memory and
 * threads. At the end, clients that are open still work, and closed clients have left no threads
 * behind.
 */
@Timeout(900)
@FullRun.Heavy
class StressTest {
  private static final Duration LENGTH = Duration.ofMinutes(10);

  @Test
  void openClientsStillWorkAndClosedClientsLeaveNoThreads() throws Exception {
    EtcdBackend backend = EtcdBackend.companion();
    try (EtcdCluster cluster = backend.cluster().start()) {
      ProgramResult programResult =
          JavaProgram.run(
              LENGTH.plusMinutes(2),
              Scarcity.LIMITED,
              List.of(
                  Scarcity.THREADS.option(),
                  "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
                  "-Djava.util.logging.config.file=/dev/null",
                  "-cp",
                  System.getProperty("java.class.path"),
                  Misuse.class.getName(),
                  cluster.endpoints().get(0),
                  String.valueOf(LENGTH.toSeconds())));

      assertThat(programResult.output().strip()).endsWith("all is well");
    }
  }

  /** Misuses clients in every possible way. */
  static final class Misuse {
    private final Random random = new Random(7);
    private final String endpoint;
    private final List<Etcd> lasting = new ArrayList<>();
    private final AtomicBoolean isOver = new AtomicBoolean();

    private Misuse(String endpoint) {
      this.endpoint = endpoint;
    }

    @SuppressWarnings("SystemOut")
    public static void main(String[] arguments) throws Exception {
      Misuse misuse = new Misuse(arguments[0]);
      for (int kind = 0; kind < 4; kind++) {
        misuse.lasting.add(misuse.open(kind));
      }
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.parseLong(arguments[1]));
      for (int round = 1; System.nanoTime() - end < 0; round++) {
        misuse.tryToUseAndClose(round);
        if (round % 20 == 0) {
          misuse.runOut(round % 40 == 0 ? Scarcity.HEAP : Scarcity.THREADS);
        }
      }
      misuse.isOver.set(true);
      for (Etcd client : misuse.lasting) {
        putAtLast(client.kv());
        client.kv().async().get("last").get(60, TimeUnit.SECONDS);
        client.close();
      }
      awaitNoThreads();
      System.out.println("all is well");
      System.exit(0); // ends the remaining threads of the application itself
    }

    private Etcd open(int kind) {
      Executor executor =
          switch (kind) {
            case 0 -> Runnable::run;
            case 1 ->
                new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new ArrayBlockingQueue<>(1));
            case 2 -> Executors.newSingleThreadExecutor(task -> new Thread(task, "application"));
            default -> null;
          };
      var builder =
          Etcd.builder()
              .endpoints(endpoint)
              .listener(
                  event -> {
                    throw new AssertionError("thrown by the test");
                  })
              .grpc(GrpcTuning.builder().interceptor(new Throwing(isOver)).build());
      return executor == null ? builder.build() : builder.executor(executor).build();
    }

    private void tryToUseAndClose(int round) {
      try (Etcd client = open(random.nextInt(4))) {
        KvClient kv = client.kv().with(call -> call.timeout(Duration.ofSeconds(2)));
        Etcd other = lasting.get(random.nextInt(lasting.size()));
        var watch = kv.async().watch(KeyRange.all(), options -> {}, batch -> fail());
        for (int i = 0; i < 20; i++) {
          var unused =
              kv.async()
                  .put("key" + round, "value")
                  .handle((done, failure) -> other.kv().get("key" + round))
                  .thenRun(() -> LockSupport.parkNanos(10_000_000))
                  .thenRun(Misuse::fail);
        }
        if (random.nextBoolean()) {
          kv.get("key" + round);
        }
        watch.cancel(true);
      } catch (EtcdException | OutOfMemoryError e) {
        // expected
      }
    }

    private static void fail() {
      throw new AssertionError("thrown by the test");
    }

    private void runOut(Scarcity of) {
      CountDownLatch release = new CountDownLatch(1);
      Runnable giveBack = of.exhaust(release);
      LockSupport.parkNanos(300_000_000);
      giveBack.run();
      release.countDown();
    }

    /** Writes the last key. Calls that were in flight during the shortage may fail before. */
    private static void putAtLast(KvClient kv) {
      for (int tries = 1; ; tries++) {
        try {
          kv.with(call -> call.timeout(Duration.ofSeconds(5))).put("last", "");
          return;
        } catch (EtcdException e) {
          if (tries == 10) {
            throw e;
          }
        }
      }
    }

    private static void awaitNoThreads() throws InterruptedException {
      for (int tries = 0; tries < 300; tries++) {
        if (Thread.getAllStackTraces().keySet().stream()
            .noneMatch(thread -> thread.getName().startsWith("rondo-"))) {
          return;
        }
        TimeUnit.MILLISECONDS.sleep(100);
      }
      Thread.getAllStackTraces()
          .forEach((thread, trace) -> System.out.println(thread + " " + List.of(trace)));
      throw new IllegalStateException("threads are left");
    }
  }

  /** Throws for one call in fifty, until the misuse is over. */
  private static final class Throwing implements ClientInterceptor {
    private final Random random = new Random(7);
    private final AtomicBoolean isOver;

    Throwing(AtomicBoolean isOver) {
      this.isOver = isOver;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      if (!isOver.get() && random.nextInt(50) == 0) {
        throw new IllegalStateException("thrown by the test");
      }
      return next.newCall(method, options);
    }
  }
}
