package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.coordination.Session;
import dev.rondo.etcd.integration.SharedCluster;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.testing.run.Smoke;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests locks, read-write locks and semaphores while the cluster is healthy. */
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SharedCluster#ofThree")
@Smoke
class LockTest {
  /** Longer than a test waits, so that its end cannot pass for what the test waits for. */
  private static final Duration LONG = ofSeconds(50);

  @Parameter SharedCluster given;
  private Etcd etcd;

  @BeforeEach
  void connect() {
    etcd = Etcd.builder().endpoints(given.cluster().endpoints()).build();
  }

  @AfterEach
  void leaveNothingBehind() {
    assertThat(etcd.kv().get(KeyRange.prefix("lock/")).kvs()).isEmpty();
    etcd.close();
  }

  private static Code code(Runnable call) {
    return catchThrowableOfType(EtcdException.class, call::run).code();
  }

  @Test
  void excludesOthersUntilItIsReleased() {
    Lock lock = etcd.coordination().lock("lock/a");

    try (HeldLock held = lock.acquire(LONG)) {
      assertThat(held.isHeld()).isTrue();
      assertThat(lock.tryAcquire()).isEmpty();
      assertThat(code(() -> lock.acquire(ofSeconds(1)))).isEqualTo(Code.DEADLINE_EXCEEDED);
    }

    try (HeldLock held = lock.tryAcquire().orElseThrow()) {
      assertThat(held.isHeld()).isTrue();
    }
  }

  @Test
  void unrelatedKeysUnderTheLockPrefixDoNotBlockTheLock() {
    Session other = etcd.coordination().session(ofSeconds(30));
    etcd.kv().put("lock/a/last", "2026-12");
    etcd.kv().put("lock/a/b-of-a-lease", "", put -> put.lease(other.lease()));
    etcd.kv().put("lock/a/" + Long.toHexString(other.lease().value()), "without a lease");

    try (HeldLock held = etcd.coordination().lock("lock/a").acquire(ofSeconds(5))) {
      assertThat(held.isHeld()).isTrue();
      assertThat(etcd.coordination().readLock("lock/a").tryAcquire()).isEmpty();
    }
    etcd.coordination().lock("lock/a").tryAcquire().orElseThrow().close();
    etcd.coordination().readLock("lock/a").acquire(ofSeconds(5)).close();
    etcd.coordination().semaphore("lock/a", 2).acquire(ofSeconds(5)).close();

    other.close();
    etcd.kv().delete(KeyRange.prefix("lock/a/"));
  }

  @Test
  void aGoClientLockKeyWithANegativeLeaseIdExcludesOthers() {
    LeaseId lease = etcd.leases().grant(LONG, LeaseId.of(-0x7b)).id();
    etcd.kv().put("lock/a/-7b", "", put -> put.lease(lease));

    assertThat(etcd.coordination().lock("lock/a").tryAcquire()).isEmpty();
    assertThat(etcd.coordination().readLock("lock/a").tryAcquire()).isEmpty();

    etcd.leases().revoke(lease);
    await().until(() -> etcd.kv().get(KeyRange.prefix("lock/a/")).count() == 0);
  }

  @Test
  void anAcquireTimeoutReportsTheBlockingKey() {
    Lock lock = etcd.coordination().lock("lock/a");
    try (HeldLock held = lock.acquire(LONG)) {
      String key = etcd.kv().get(KeyRange.prefix("lock/a/")).kvs().get(0).key().utf8();

      EtcdException failure =
          catchThrowableOfType(EtcdException.class, () -> lock.acquire(ofSeconds(1)));

      assertThat(failure).hasMessageContaining("waited for " + key + " to be deleted");
      assertThat(held.isHeld()).isTrue();
    }
  }

  @Test
  void isHandedOverInOrder() {
    Lock lock = etcd.coordination().lock("lock/a");
    List<Integer> order = new ArrayList<>();
    HeldLock first = lock.acquire(LONG);
    long before = etcd.kv().get(KeyRange.prefix("lock/a/")).count();
    List<CompletableFuture<Void>> waiters = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      int number = i;
      waiters.add(
          lock.acquireAsync(LONG)
              .thenAccept(
                  held -> {
                    order.add(number);
                    held.close();
                  }));
      long expected = before + i + 1;
      await().until(() -> etcd.kv().get(KeyRange.prefix("lock/a/")).count() == expected);
    }

    first.close();
    CompletableFuture.allOf(waiters.toArray(CompletableFuture[]::new)).join();

    assertThat(order).isEqualTo(IntStream.range(0, 20).boxed().toList());
  }

  @Test
  void writesOfAFormerHolderAreRefused() {
    Lock lock = etcd.coordination().lock("lock/a");
    HeldLock former = lock.acquire(LONG);
    var kv = former.kv();
    kv.put("guarded", "1");
    former.close();

    try (HeldLock held = lock.acquire(LONG)) {
      assertThat(code(() -> kv.put("guarded", "2"))).isEqualTo(Code.GUARD_FAILED);
      assertThat(code(former::kv)).isEqualTo(Code.GUARD_FAILED);
      assertThat(held.token()).isGreaterThan(former.token());
      held.kv().namespace(Bytes.utf8("guar")).put("ded", "3");
    }

    assertThat(etcd.kv().get("guarded").orElseThrow().value().utf8()).isEqualTo("3");
  }

  @Test
  void aLockWhoseKeyWasDeletedIsLost() {
    Lock lock = etcd.coordination().lock("lock/a");
    HeldLock former = lock.acquire(LONG);
    HeldLock neighbour = etcd.coordination().lock("lock/b").acquire(LONG);

    etcd.kv().delete(KeyRange.prefix("lock/a/"));

    await().until(() -> !former.isHeld());
    assertThat(neighbour.isHeld()).isTrue();
    lock.tryAcquire().orElseThrow().close();
    neighbour.close();
  }

  @Test
  void aLockWhoseKeyWasOverwrittenWithoutItsLeaseIsLost() {
    HeldLock former = etcd.coordination().lock("lock/a").acquire(LONG);
    String key = etcd.kv().get(KeyRange.prefix("lock/a/")).kvs().get(0).key().utf8();

    etcd.kv().put(key, "by hand");

    await().until(() -> !former.isHeld());
    await().until(() -> etcd.kv().get(key).isEmpty());
  }

  @Test
  void aRejectedGuardedWriteMarksTheLockAsLostImmediately() {
    HeldLock former = etcd.coordination().lock("lock/a").acquire(LONG);
    var kv = former.kv().namespace(Bytes.utf8("guar"));

    etcd.kv().delete(KeyRange.prefix("lock/a/"));

    assertThat(code(() -> kv.put("ded", "late"))).isEqualTo(Code.GUARD_FAILED);
    assertThat(former.isHeld()).isFalse();
  }

  @Test
  void aWriteRejectedByAnotherGuardDoesNotMarkTheLockAsLost() {
    try (HeldLock held = etcd.coordination().lock("lock/a").acquire(LONG)) {
      var kv = held.kv().guardedBy(Compare.value("nothing").isEqualTo("there"));

      assertThat(code(() -> kv.put("guarded", "1"))).isEqualTo(Code.GUARD_FAILED);

      assertThat(held.isHeld()).isTrue();
    }
  }

  @Test
  void confirmDetectsALostLockImmediately() {
    HeldLock held = etcd.coordination().lock("lock/a").acquire(LONG);
    assertThat(held.confirm()).isTrue();

    etcd.kv().delete(KeyRange.prefix("lock/a/"));

    assertThat(held.confirm()).isFalse();
    assertThat(held.isHeld()).isFalse();
  }

  @Test
  void readersShareTheLockAndWritersDoNot() throws InterruptedException {
    Lock reading = etcd.coordination().readLock("lock/a");
    Lock writing = etcd.coordination().lock("lock/a");
    HeldLock reader = reading.acquire(LONG);
    HeldLock other = reading.tryAcquire().orElseThrow();
    assertThat(writing.tryAcquire()).isEmpty();

    CompletableFuture<HeldLock> writer = writing.acquireAsync(LONG);
    await().until(() -> etcd.kv().get(KeyRange.prefix("lock/a/")).count() == 3);
    assertThat(reading.tryAcquire()).as("a writer waits").isEmpty();
    reader.close();
    assertThat(writer).isNotDone();
    other.close();

    writer.join().close();
  }

  @Test
  void aSemaphoreHasSeveralHolders() {
    Lock semaphore = etcd.coordination().semaphore("lock/s", 2);
    AtomicInteger holders = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();

    List<CompletableFuture<Void>> all =
        IntStream.range(0, 30)
            .mapToObj(
                i ->
                    semaphore
                        .acquireAsync(LONG)
                        .thenAccept(
                            held -> {
                              most.accumulateAndGet(holders.incrementAndGet(), Math::max);
                              etcd.kv().get("something");
                              holders.decrementAndGet();
                              held.close();
                            }))
            .toList();
    all.forEach(CompletableFuture::join);

    assertThat(most).hasValue(2);
  }

  @Test
  void aSemaphoreRejectsAMismatchedPermitCount() {
    try (HeldLock held = etcd.coordination().semaphore("lock/s", 2).acquire(LONG)) {
      assertThat(held.isHeld()).isTrue();
      assertThat(code(() -> etcd.coordination().semaphore("lock/s", 3).acquire(LONG)))
          .isEqualTo(Code.FAILED_PRECONDITION);
    }
    await("who was refused leaves the queue")
        .until(() -> etcd.kv().get(KeyRange.prefix("lock/")).count() == 0);
  }

  @Test
  void losingASessionReleasesItsLocksAndFailsItsWaiters() throws InterruptedException {
    Session session = etcd.coordination().session(ofSeconds(10));
    Lock own = etcd.coordination().with(session).lock("lock/a");
    HeldLock held = own.acquire(LONG);
    CountDownLatch lost = new CountDownLatch(1);
    held.onLoss(lost::countDown);
    CompletableFuture<HeldLock> waiter = own.acquireAsync(LONG);
    await().until(() -> etcd.kv().get(KeyRange.prefix("lock/a/")).count() == 2);

    etcd.leases().revoke(session.lease());

    assertThat(waiter)
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .havingCause()
        .isInstanceOf(EtcdException.class);
    lost.await();
    assertThat(held.isHeld()).isFalse();
    etcd.coordination().lock("lock/a").acquire(LONG).close();
  }

  @Test
  void cancellingLeavesNoKey() throws InterruptedException {
    Lock lock = etcd.coordination().lock("lock/a");
    try (HeldLock held = lock.acquire(LONG)) {
      assertThat(held.isHeld()).isTrue();
      CompletableFuture<HeldLock> waiter = lock.acquireAsync(LONG);
      await().until(() -> etcd.kv().get(KeyRange.prefix("lock/a/")).count() == 2);
      waiter.cancel(true);
      await().until(() -> etcd.kv().get(KeyRange.prefix("lock/a/")).count() == 1);

      Thread thread = new Thread(() -> lock.acquire(LONG));
      thread.setUncaughtExceptionHandler((ended, failure) -> {});
      thread.start();
      await().until(() -> etcd.kv().get(KeyRange.prefix("lock/a/")).count() == 2);
      thread.interrupt();
      await().until(() -> etcd.kv().get(KeyRange.prefix("lock/a/")).count() == 1);
      thread.join();
    }
  }

  @Test
  void aSessionMustBeOpenAndOfTheSameConnection() {
    try (Etcd other = Etcd.builder().endpoints(given.cluster().endpoints()).build()) {
      Session session = other.coordination().session(ofSeconds(10));
      assertThatIllegalArgumentException().isThrownBy(() -> etcd.coordination().with(session));

      session.close();

      Lock lock = other.coordination().with(session).lock("lock/a");
      assertThat(code(() -> lock.acquire(LONG))).isEqualTo(Code.CLOSED);
    }
  }

  @Test
  void locksOfNamespacesAreSeparate() {
    Lock one = etcd.namespace("lock/one/").coordination().lock("a");
    Lock other = etcd.namespace("lock/other/").coordination().lock("a");

    try (HeldLock held = one.acquire(LONG);
        HeldLock alsoHeld = other.tryAcquire().orElseThrow()) {
      held.kv().put("b", "1");
      assertThat(alsoHeld.kv().get("b")).isEmpty();
      assertThat(etcd.kv().get("lock/one/b")).isPresent();
    }
    etcd.kv().delete("lock/one/b");
  }

  @Test
  void aLockWithANestedNameDoesNotBlockTheParentName() {
    try (HeldLock below = etcd.coordination().lock("lock/a/b").acquire(LONG);
        HeldLock held = etcd.coordination().lock("lock/a").tryAcquire().orElseThrow()) {
      assertThat(below.isHeld()).isTrue();
      assertThat(held.isHeld()).isTrue();
    }
  }
}
