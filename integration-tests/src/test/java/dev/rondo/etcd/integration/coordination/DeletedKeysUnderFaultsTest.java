package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.lease.BoundKey.State.BOUND;
import static dev.rondo.etcd.lease.BoundKey.State.TAKEN;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.integration.FaultSchedule;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.SelfHealingLease;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Somebody deletes the keys of locks and registrations again and again while members fail, and two
 * clients compare what they believe. Their leases outlive every fault, and so reveal nothing.
 */
@FullRun.Scenarios
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
@Timeout(600)
class DeletedKeysUnderFaultsTest {
  private static final Duration TTL = Duration.ofMinutes(2);
  private static final Duration LONG_WAIT = ofSeconds(40);
  private static final ConditionFactory SOON =
      await().pollInterval(ofMillis(2)).pollInSameThread().atMost(LONG_WAIT);

  @Parameter EtcdBackend backend;

  private final Random random = new Random(1);
  private volatile boolean isStopping;

  @Test
  void theFormerOwnerAlwaysFindsOut() {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try (var cluster = backend.cluster().members(3).partitionable().start();
        var one = Etcd.builder().endpoints(cluster.endpoints()).build();
        var other = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      var locks = CompletableFuture.supplyAsync(() -> takeLocksAway(one, other), threads);
      var names = CompletableFuture.supplyAsync(() -> takeNamesAway(one, other), threads);

      FaultSchedule faults = new FaultSchedule(cluster, new Random(1));
      faults.run(Lengths.of(ofSeconds(13), ofSeconds(90)));
      isStopping = true;

      List<Duration> overlaps = locks.join().stream().sorted().toList();
      assertThat(overlaps).isNotEmpty();
      assertThat(names.join()).isPositive();
      System.out.printf(
          "[figure] %s: %d names taken away; %d holders told by a watch, %d ms after the next one"
              + " had the lock (median), at most %d ms; faults %s%n",
          backend,
          names.join(),
          overlaps.size(),
          overlaps.get(overlaps.size() / 2).toMillis(),
          overlaps.get(overlaps.size() - 1).toMillis(),
          faults.done());
    } finally {
      threads.shutdownNow();
    }
  }

  private static KvClient patient(KvClient kv) {
    return kv.with(call -> call.timeout(LONG_WAIT).idempotent(true));
  }

  /** Returns for how long both believed that they hold, each time that the former made no call. */
  private List<Duration> takeLocksAway(Etcd one, Etcd other) {
    List<Lock> locks =
        List.of(
            one.coordination().withTtl(TTL).lock("lock"),
            other.coordination().withTtl(TTL).lock("lock"));
    KvClient cleaner = patient(other.kv());
    List<Duration> overlaps = new ArrayList<>();
    HeldLock held = locks.get(0).acquire(LONG_WAIT);
    for (int round = 1; !isStopping; round++) {
      HeldLock former = held;
      KvClient guarded = patient(former.kv());
      guarded.put("guarded", "in time");
      Sleep.of(ofMillis(random.nextInt(150))); // the work of the holder
      assertThat(former.isHeld()).as("no fault takes the lock away").isTrue();

      cleaner.get(KeyRange.prefix("lock/")).kvs().forEach(kv -> cleaner.delete(kv.key()));
      held = locks.get(round % 2).acquire(LONG_WAIT);

      long start = System.nanoTime();
      if (round % 3 == 1) {
        SOON.until(() -> !former.isHeld());
        overlaps.add(Duration.ofNanos(System.nanoTime() - start));
      } else if (round % 3 == 2) {
        assertThat(former.confirm()).isFalse();
      }
      assertThatThrownBy(() -> guarded.put("guarded", "late"))
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.GUARD_FAILED));
      assertThat(former.isHeld()).isFalse();
    }
    return overlaps;
  }

  /** Returns how often the key of both clients was deleted, and one of them has put it again. */
  private int takeNamesAway(Etcd one, Etcd other) {
    List<SelfHealingLease> rivals =
        Stream.of(one, other)
            .map(etcd -> etcd.leases().with(call -> call.timeout(LONG_WAIT)).selfHealing(TTL))
            .toList();
    KvClient cleaner = patient(other.kv());
    int rounds = 0;
    for (; !isStopping; rounds++) {
      rivals.forEach(lease -> lease.bind("name", "here"));
      awaitAgreement(rivals, cleaner);

      cleaner.delete("name");

      awaitAgreement(rivals, cleaner);
    }
    return rounds;
  }

  private static void awaitAgreement(List<SelfHealingLease> rivals, KvClient kv) {
    SOON.pollInterval(ofMillis(20))
        .untilAsserted(
            () -> {
              Optional<KeyValue> stored = kv.get("name");
              assertThat(stored).isPresent();
              for (SelfHealingLease lease : rivals) {
                boolean isOwner = stored.orElseThrow().lease().equals(lease.id());
                assertThat(lease.keys().get(0).state()).isEqualTo(isOwner ? BOUND : TAKEN);
              }
            });
  }
}
