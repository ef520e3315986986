package dev.rondo.etcd.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.GetOptions;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.run.Smoke;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Makes blocking calls on many more virtual threads than there are carrier threads. */
@EnabledForJreRange(min = JRE.JAVA_21, disabledReason = "needs Java 21")
@Timeout(120)
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
@Smoke
class VirtualThreadTest {
  private static final int WATCHES = 1_000;

  private final Etcd client;

  VirtualThreadTest(SingleMember member) {
    this.client = member.client();
  }

  @Test
  void aThousandVirtualThreadsWaitWhileOthersWrite() throws Throwable {
    KvClient kv = client.kv().namespace("virtual-" + System.nanoTime() + "/");
    CountDownLatch watching = new CountDownLatch(WATCHES);

    try (var threads = new Threads()) {
      var echoes = threads.each(i -> echo(kv, i, watching));
      // All of them are blocked now, and must not occupy the carrier threads that the writes need.
      assertThat(watching.await(60, TimeUnit.SECONDS)).isTrue();
      var questions = threads.each(i -> kv.put("question/" + i, "x" + i));
      CompletableFuture.allOf(questions, echoes).get(60, TimeUnit.SECONDS);
    }

    assertThat(kv.get(KeyRange.prefix("answer/"), GetOptions::countOnly).count())
        .isEqualTo(WATCHES);
    assertThat(kv.get("answer/77").orElseThrow().value().utf8()).isEqualTo("x77");
  }

  /** Waits for the value of a question key, and writes it to the answer key. */
  private static void echo(KvClient kv, int name, CountDownLatch watching) {
    try (var questions = kv.watchIterator(KeyRange.key("question/" + name))) {
      watching.countDown();
      WatchEvent.Put question = (WatchEvent.Put) questions.next().events().get(0);
      kv.put("answer/" + name, question.kv().value().utf8());
    }
  }

  /** Creates virtual threads by reflection, because the code is compiled for a JDK without them. */
  private static final class Threads implements AutoCloseable {
    private final ExecutorService executor;

    Threads() throws Throwable {
      executor =
          (ExecutorService)
              MethodHandles.publicLookup()
                  .findStatic(
                      Executors.class,
                      "newVirtualThreadPerTaskExecutor",
                      MethodType.methodType(ExecutorService.class))
                  .invoke();
    }

    /** Runs {@code task} in {@link #WATCHES} threads. */
    CompletableFuture<Void> each(IntConsumer task) {
      return CompletableFuture.allOf(
          IntStream.range(0, WATCHES)
              .mapToObj(i -> CompletableFuture.runAsync(() -> task.accept(i), executor))
              .toArray(CompletableFuture[]::new));
    }

    @Override
    public void close() {
      executor.shutdownNow();
    }
  }
}
