package dev.rondo.etcd.kv.watch.stream;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Blocking;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that nothing stays open when a caller stops waiting for a watch or a cache, no matter how
 * the caller abandons the future.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("waysToGiveUp")
class AbandonedFutureTest {
  private final WatchFixture given = new WatchFixture();
  private final FakeWatchServer server = given.server;

  @Parameter Consumer<CompletableFuture<?>> giveUp;

  static List<Named<Consumer<CompletableFuture<?>>>> waysToGiveUp() {
    return List.of(
        Named.of("cancel", future -> future.cancel(false)),
        Named.of("complete", future -> future.complete(null)),
        Named.of("completeAsync", future -> future.completeAsync(() -> null, Runnable::run)),
        Named.of("timeout", future -> future.completeExceptionally(new TimeoutException())),
        Named.of("interrupt that comes too late to cancel", AbandonedFutureTest::interruptLate));
  }

  private static void interruptLate(CompletableFuture<?> future) {
    var unused =
        ((Blocking.Awaited) future)
            .abandoned(Code.CANCELLED, "interrupted", new InterruptedException());
  }

  @Test
  void closesAWatchThatIsBeingCreated() {
    server.silent.add(FakeWatchServer.A);
    var watch = given.kv.watch(KeyRange.all(), batch -> {});
    given.run();

    giveUp.accept(watch);

    assertThatNothingIsLeft();
  }

  @Test
  void closesAWatchThatIsAboutToBeReturned() {
    var watch = given.kv.watch(KeyRange.all(), batch -> {});
    given.time.runDue();
    assertThat(server.watches()).isOne();

    giveUp.accept(watch);

    assertThatNothingIsLeft();
  }

  @Test
  void closesACacheThatIsLoading() {
    server.readFailures.add(FakeWatchServer.failure(Code.UNAVAILABLE));
    var cache = given.kv.cache(KeyRange.all());
    given.run();

    giveUp.accept(cache);

    assertThatNothingIsLeft();
  }

  @Test
  void closesACacheThatIsAboutToBeReturned() {
    var cache = given.kv.cache(KeyRange.all());
    given.time.runDue();
    server.runUsers(); // delivers the initial contents to the cache
    given.time.runDue();
    assertThat(server.watches()).isOne();
    assertThat(cache).isNotDone();

    giveUp.accept(cache);

    assertThatNothingIsLeft();
  }

  @Test
  void stopsTheReadsOfWhenAtLeast() {
    var cache = given.kv.cache(KeyRange.all());
    given.run();
    var reached = cache.join().whenAtLeast(Revision.of(99));
    given.advance(ofMillis(100));

    giveUp.accept(reached);
    given.run();
    int reads = server.reads.size();
    given.advance(ofSeconds(5));

    assertThat(server.reads).hasSize(reads);
  }

  private void assertThatNothingIsLeft() {
    given.run();
    assertThat(server.open()).isEmpty();
    assertThat(given.time.waiting()).isZero();
  }
}
