package dev.rondo.etcd.balancer.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.testing.FakeTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the retry budget, which limits the retry rate of all calls of a connection together. */
class RetryBudgetTest {
  private static final long LONG = Duration.ofMinutes(10).toNanos();

  private final FakeTime time = new FakeTime();
  private final RetryBudget budget =
      new RetryBudget(new ExecutorScheduler(time, time::nanoTime, () -> 0));

  private List<CompletableFuture<Void>> turns(int count) {
    return IntStream.range(0, count).mapToObj(i -> budget.acquire(LONG)).toList();
  }

  private static long granted(List<CompletableFuture<Void>> turns) {
    return turns.stream().filter(CompletableFuture::isDone).count();
  }

  @Test
  void allowsABurstOf1000RetriesAndThen200PerSecond() {
    List<CompletableFuture<Void>> turns = turns(10_000);
    assertThat(granted(turns)).isEqualTo(1_000);

    time.advance(Duration.ofSeconds(10));

    assertThat(granted(turns)).isBetween(2_990L, 3_000L);
  }

  @Test
  void grantsWaitingRetriesInArrivalOrder() {
    List<CompletableFuture<Void>> turns = turns(2_000);

    time.advance(Duration.ofSeconds(1));

    assertThat(turns.subList(0, 1_190)).allMatch(CompletableFuture::isDone);
    assertThat(turns.subList(1_201, 2_000)).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void successesReleaseWaitingRetriesSoThatABacklogClearsInAFewRounds() {
    List<CompletableFuture<Void>> turns = turns(11_000);
    budget.succeeded(); // the first of the 1,000 retries in flight succeeds

    int rounds = 0;
    for (long seen = 1_000; granted(turns) < 11_000; rounds++) {
      long freed = granted(turns) - seen;
      seen += freed;
      LongStream.range(0, freed).forEach(i -> budget.succeeded());
    }

    assertThat(rounds).isLessThan(15);
  }

  @Test
  void aRetryWaitsNoLongerThanItsMaximumWait() {
    turns(5_000);
    CompletableFuture<Void> last = budget.acquire(Duration.ofMillis(10).toNanos());

    time.advance(Duration.ofMillis(10));

    assertThat(last).isDone();
  }

  @Test
  void theBudgetRefillsWhileUnused() {
    turns(1_000);

    time.advance(Duration.ofSeconds(5));

    assertThat(granted(turns(2_000))).isBetween(999L, 1_000L);
  }

  @Test
  void keepsNoTimerOnceNoRetryIsWaiting() {
    turns(1_500);
    time.advance(Duration.ofSeconds(10));

    assertThat(time.waiting()).isZero();
  }
}
