package dev.rondo.etcd.integration.coordination;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Counts the calls that locks make. */
@Measured
class LockCostTest {
  private static final int WAITERS = 100;

  private static RequestCounter getsAt(LongPredicate revision) {
    return RequestCounter.ofMessages(
        sent -> sent instanceof RangeRequest get && revision.test(get.getRevision()));
  }

  @Test
  void anUncontendedLockAndEachOfManyWaitersCostTwoCalls() {
    RequestCounter calls = RequestCounter.ofService(KVGrpc.SERVICE_NAME);
    RequestCounter gets = RequestCounter.ofCalls(KVGrpc.getRangeMethod());
    RequestCounter currentGets = getsAt(revision -> revision == 0);
    RequestCounter historyChecks = getsAt(revision -> revision > 0);
    GrpcTuning counting =
        GrpcTuning.builder()
            .interceptor(calls)
            .interceptor(gets)
            .interceptor(currentGets)
            .interceptor(historyChecks)
            .build();
    try (var cluster = EtcdBackend.any().cluster().start();
        var etcd = Etcd.builder().endpoints(cluster.endpoints()).grpc(counting).build();
        var observer = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      Lock lock = etcd.coordination().lock("lock");
      lock.acquire(ofSeconds(30)).close(); // opens the session

      gets.reset();
      calls.reset();
      lock.acquire(ofSeconds(30)).close();
      assertThat(calls.count() - gets.count()).isEqualTo(2);

      HeldLock held = lock.acquire(ofSeconds(30));
      gets.reset();
      calls.reset();
      currentGets.reset();
      historyChecks.reset();
      long start = System.nanoTime();
      List<CompletableFuture<Void>> waiters =
          IntStream.range(0, WAITERS)
              .mapToObj(i -> lock.acquireAsync(ofSeconds(60)).thenAccept(HeldLock::close))
              .toList();
      await().until(() -> observer.kv().get(KeyRange.prefix("lock/")).count() == WAITERS + 1);
      int checksWhileWaiting = historyChecks.count();
      Duration waited = Duration.ofNanos(System.nanoTime() - start);
      held.close();
      waiters.forEach(CompletableFuture::join);

      // One to join the queue and one to release. The first three waiters have no mirror yet, and
      // read the queue when their predecessor has left.
      assertThat(calls.count() - gets.count()).isBetween(2 * WAITERS + 1, 2 * WAITERS + 5);
      Timed.check(
          () ->
              assertThat(currentGets.count())
                  .as("only who holds for a while reads its key")
                  .isLessThan(WAITERS / 10));
      assertThat((long) checksWhileWaiting)
          .as("on old versions of etcd, the waiters' watches share ten reads a second")
          .isLessThanOrEqualTo(1 + waited.dividedBy(Duration.ofMillis(100)));
    }
  }
}
