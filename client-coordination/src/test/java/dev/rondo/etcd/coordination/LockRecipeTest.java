package dev.rondo.etcd.coordination;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.NetworkLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time who holds a lock, and when. */
class LockRecipeTest extends TwoProcesses {
  @Test
  void contendersAcquireInArrivalOrderWithIncreasingTokens() {
    List<CompletableFuture<HeldLock>> queue =
        Stream.of(first, second, first, second).map(client -> queueFor(client.lock("a"))).toList();
    List<Long> tokens = new ArrayList<>();

    for (CompletableFuture<HeldLock> next : queue) {
      assertThat(next).isCompleted();
      assertThat(queue).filteredOn(CompletableFuture::isDone).hasSize(tokens.size() + 1);
      tokens.add(next.join().token());
      next.join().close();
      cluster.advance(MOMENT);
    }

    assertThat(tokens).isSorted().doesNotHaveDuplicates();
    assertThat(kv.get(KeyRange.prefix("a/")).kvs()).isEmpty();
  }

  @Test
  void aContenderGivesUpAtItsTimeoutAndLeavesTheQueue() {
    first.lock("a").acquire(FOREVER);
    Duration start = cluster.now();

    EtcdException failure =
        catchThrowableOfType(EtcdException.class, () -> second.lock("a").acquire(ofSeconds(42)));
    Duration took = cluster.now().minus(start);
    cluster.advance(MOMENT);

    assertThat(failure.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(took).isBetween(ofSeconds(42), ofSeconds(42).plus(MOMENT));
    assertThat(kv.get(KeyRange.prefix("a/")).kvs()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5, 7})
  void aLockIsAcquiredAfterAnOutageAsLongAsTheSessionTtl(int seconds) {
    process.links().forEach(NetworkLink::block);
    process.after(ofSeconds(seconds), () -> process.links().forEach(NetworkLink::heal));

    HeldLock held = first.withTtl(ofSeconds(seconds)).lock("a").acquire(FOREVER);
    cluster.advance(FOREVER);

    assertThat(held.isHeld()).isTrue();
  }

  @Test
  void aPartitionedHolderIsNotifiedATenthOfTheTtlBeforeTheNextHolderAcquires() {
    HeldLock held = first.lock("a").acquire(FOREVER);
    CompletableFuture<Void> lost = new CompletableFuture<>();
    held.onLoss(() -> lost.complete(null));
    CompletableFuture<HeldLock> next = queueFor(second.lock("a"));

    cutOffFirst();
    Duration untilLost = cluster.runUntil("the holder hears of it", lost::isDone);
    Duration free = cluster.runUntil("the next one holds", next::isDone);

    assertThat(untilLost).isLessThan(TTL);
    assertThat(free).isBetween(ofSeconds(1), ofSeconds(2));
    assertThat(held.isHeld()).isFalse();
  }

  @Test
  void afterALongProcessPauseIsHeldIsFalseAndGuardedWritesFail() {
    HeldLock held = first.lock("a").acquire(FOREVER);
    process.pause();
    second.lock("a").acquire(FOREVER).kv().put("guarded", "second");

    process.resume();
    boolean isHeld = held.isHeld();
    EtcdException failure =
        catchThrowableOfType(EtcdException.class, () -> held.kv().put("guarded", "first"));

    assertThat(isHeld).isFalse();
    assertThat(failure.code()).isEqualTo(Code.GUARD_FAILED);
    assertThat(kv.get("guarded").orElseThrow().value().utf8()).isEqualTo("second");
  }

  @Test
  void aLockStaysWithItsHolderWhileEachLeaderInTurnIsFrozen() {
    HeldLock held = first.withTtl(ofSeconds(30)).lock("a").acquire(FOREVER);
    CompletableFuture<HeldLock> next = queueFor(second.withTtl(ofSeconds(30)).lock("a"));

    for (int i = 0; i < 3; i++) {
      SimulatedMember leader = cluster.leader();
      leader.freeze();
      cluster.advance(ofSeconds(35));
      leader.heal();
      cluster.advance(ofSeconds(5));
    }

    assertThat(held.confirm()).isTrue();
    assertThat(next).isNotDone();
  }

  @Test
  void readersShareALockButDoNotOvertakeAWriter() {
    List<HeldLock> readers =
        Stream.of(first, second).map(client -> client.readLock("a").acquire(MOMENT)).toList();
    CompletableFuture<HeldLock> writer = queueFor(first.lock("a"));
    CompletableFuture<HeldLock> lateReader = queueFor(second.readLock("a"));

    for (HeldLock reader : readers) {
      assertThat(writer).isNotDone();
      reader.close();
      cluster.advance(MOMENT);
    }

    assertThat(writer).isCompleted();
    assertThat(lateReader).isNotDone();
  }

  @Test
  void aSemaphoreAdmitsTheNextWaiterEvenIfTheNewestHolderReleasesFirst() {
    first.semaphore("a", 2).acquire(MOMENT);
    HeldLock later = second.semaphore("a", 2).acquire(MOMENT);
    CompletableFuture<HeldLock> third = queueFor(first.semaphore("a", 2));
    CompletableFuture<HeldLock> fourth = queueFor(second.semaphore("a", 2));
    assertThat(third).isNotDone();

    later.close();
    cluster.advance(MOMENT);

    assertThat(third).isCompleted();
    assertThat(fourth).isNotDone();
  }

  /**
   * Imitates a restore from a backup by attaching an old key to the session's lease. The second put
   * keeps the key's old create revision, as a restore would.
   */
  @Test
  void aLongReleasedKeyThatReappearsIsDeletedWithoutEndingTheSession() {
    Session session = first.session(TTL);
    HeldLock held = first.with(session).lock("a").acquire(FOREVER);
    String old = "old-" + kv.get(KeyRange.prefix("a/")).kvs().get(0).key().utf8();
    kv.put(old, "");
    held.close();
    cluster.advance(ofMinutes(1));

    kv.put(old, "", put -> put.lease(session.lease()));
    cluster.advance(TTL.multipliedBy(2));

    assertThat(kv.get(old)).isEmpty();
    assertThat(session.isAlive()).isTrue();
  }
}
