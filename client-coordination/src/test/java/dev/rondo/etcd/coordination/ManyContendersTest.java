package dev.rondo.etcd.coordination;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.NetworkLink;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests on simulated time the contenders of one client that wait on a mirror of the queue. */
@Slow
class ManyContendersTest extends TwoProcesses {
  private final RequestCounter transactions =
      RequestCounter.ofMessages(TxnRequest.class::isInstance);
  private final FaultyProxy proxy = new FaultyProxy();
  private final SimulatedProcess busyProcess = cluster.newProcess();
  private final CoordinationClient busy =
      CoordinationClient.over(
          cluster.connect(
              busyProcess,
              Connection.builder()
                  .grpc(
                      GrpcTuning.builder().interceptor(transactions).interceptor(proxy).build())));

  @Test
  void theLockChangesHandsInOrderWithoutReadingTheQueue() {
    HeldLock held = second.lock("a").acquire(FOREVER);
    List<CompletableFuture<HeldLock>> waiting = queueTogether(20);
    assertThat(watchedKeys()).containsOnlyOnce("a/").hasSize(2); // the other is the holder's
    transactions.reset();

    held.close();

    assertServedInOrder(waiting);
    assertThat(transactions.messages())
        .as("the first waiter reads its own key, and each holder reads the next key as it releases")
        .hasSize(20)
        .map(TxnRequest.class::cast)
        .flatMap(TxnRequest::getSuccessList)
        .allMatch(op -> op.getRequestRange().getRangeEnd().isEmpty());
    assertThat(watchedKeys()).isEmpty();
  }

  @Test
  void readersAndOtherClientsKeepTheirPlacesInTheQueue() {
    List<CompletableFuture<HeldLock>> waiting = queueTogether(5);
    for (int i = 0; i < 3; i++) {
      waiting.add(queueFor(second.lock("a")));
      waiting.add(queueFor(busy.lock("a")));
      waiting.add(queueFor(busy.readLock("a")));
      waiting.add(queueFor(busy.lock("a")));
    }

    assertServedInOrder(waiting);
  }

  @Test
  void aCancelledWaiterDoesNotHandOverWhileTheLockIsHeld() {
    HeldLock held = second.lock("a").acquire(FOREVER);
    List<CompletableFuture<HeldLock>> waiting = queueTogether(6);

    waiting.remove(0).cancel(true);
    cluster.advance(TTL);

    assertThat(waiting).noneMatch(CompletableFuture::isDone);
    held.close();
    assertServedInOrder(waiting);
  }

  @Test
  void aWaiterWhoseKeyIsDeletedTogetherWithTheHoldersKeyFails() {
    second.lock("a").acquire(FOREVER);
    List<CompletableFuture<HeldLock>> waiting = queueTogether(6);

    kv.delete(KeyRange.prefix("a/"));
    cluster.advance(MOMENT);

    assertThat(waiting).allMatch(CompletableFuture::isCompletedExceptionally);
  }

  @Test
  void aLostWatchEventDoesNotLetAWaiterPassAnotherClient() {
    List<CompletableFuture<HeldLock>> waiting = queueTogether(6);
    proxy.dropsEvents = true;
    waiting.add(queueFor(second.lock("a")));
    proxy.dropsEvents = false;

    waiting.add(queueFor(busy.lock("a")));

    assertThat(proxy.droppedResponses).isOne();
    assertServedInOrder(waiting);
  }

  @Test
  void lateEventsDoNotLetAWaiterHoldAfterItsKeyWasDeleted() {
    HeldLock held = second.lock("a").acquire(FOREVER);
    List<CompletableFuture<HeldLock>> waiting = queueTogether(6);
    busyProcess.links().forEach(NetworkLink::block);

    held.close();
    kv.delete(KeyRange.prefix("a/"));
    second.lock("a").acquire(FOREVER);
    busyProcess.links().forEach(NetworkLink::heal);
    cluster.advance(MOMENT);

    assertThat(waiting).allMatch(CompletableFuture::isCompletedExceptionally);
  }

  @Test
  void aHandoverWithinTheClientNeedsNoWatchEvent() {
    List<CompletableFuture<HeldLock>> waiting = queueTogether(6);
    proxy.dropsEvents = true;

    assertServedInOrder(waiting);
  }

  /** The lost deletion makes up for the lost put in the mirror's count. */
  @Test
  void aHandoverDoesNotPassAnotherClientAfterAGapInTheEvents() {
    List<CompletableFuture<HeldLock>> waiting = queueInOrder(3);
    proxy.dropsEvents = true;
    cluster.await(waiting.remove(0)).close();
    cluster.advance(MOMENT);
    CompletableFuture<HeldLock> other = queueFor(second.lock("a"));
    proxy.dropsEvents = false;
    CompletableFuture<HeldLock> last = queueFor(busy.lock("a"));

    waiting.forEach(attempt -> cluster.await(attempt).close());
    cluster.advance(ofSeconds(2));

    assertThat(other).isCompleted();
    assertThat(last).isNotDone();
  }

  @Test
  void aLateResponseToTheReleaseDoesNotDelayTheNextWaiter() {
    List<CompletableFuture<HeldLock>> waiting = queueInOrder(3);
    proxy.withholdsDeletionResponses = true;

    var unused = cluster.await(waiting.get(0)).closeAsync();
    cluster.advance(MOMENT);

    assertThat(waiting.get(1)).isCompleted();
    proxy.withholdsDeletionResponses = false;
  }

  @Test
  void aHandoverSkipsAWaiterWhoseKeyWasDeletedUnnoticed() {
    List<CompletableFuture<HeldLock>> waiting = queueInOrder(6);
    proxy.dropsEvents = true;
    kv.delete(queue().get(1).key());
    cluster.advance(MOMENT);
    proxy.dropsEvents = false;

    cluster.await(waiting.remove(0)).close();
    cluster.advance(MOMENT);

    assertThat(waiting.remove(0)).isCompletedExceptionally();
    assertServedInOrder(waiting);
  }

  @Test
  void aWaiterThatIsCancelledDuringItsHandoverPassesTheLockOn() {
    List<CompletableFuture<HeldLock>> waiting = queueInOrder(6);
    busyProcess.links().forEach(NetworkLink::block);
    var unused = cluster.await(waiting.remove(0)).closeAsync();
    cluster.advance(ofMillis(10));

    waiting.remove(0).cancel(true);
    busyProcess.links().forEach(NetworkLink::heal);

    assertServedInOrder(waiting);
  }

  @Test
  void aWaiterIsServedIfTheEventForItsOwnKeyIsLost() {
    List<CompletableFuture<HeldLock>> waiting = queueTogether(6);

    proxy.dropsEvents = true;
    waiting.add(queueFor(busy.lock("a")));
    proxy.dropsEvents = false;

    assertServedInOrder(waiting);
  }

  @Test
  void waitersAreServedIfTheEventForAnEarlierReleaseIsLost() {
    HeldLock held = second.lock("a").acquire(FOREVER);
    CompletableFuture<HeldLock> next = queueFor(second.lock("a"));
    List<CompletableFuture<HeldLock>> waiting = queueTogether(6);
    proxy.dropsEvents = true;
    held.close();
    cluster.advance(MOMENT);
    proxy.dropsEvents = false;

    cluster.await(next).close();

    assertServedInOrder(waiting);
  }

  @Test
  void waitersAreServedIfTheEventForTheLastReleaseAheadOfThemIsLost() {
    HeldLock held = second.lock("a").acquire(FOREVER);
    List<CompletableFuture<HeldLock>> waiting = queueTogether(6);
    cluster.advance(ofSeconds(12));
    proxy.dropsEvents = true;
    held.close();
    cluster.advance(MOMENT);
    proxy.dropsEvents = false;

    cluster.advance(ofSeconds(6));

    assertThat(proxy.droppedResponses).isOne();
    assertThat(waiting).anyMatch(CompletableFuture::isDone);
    assertServedInOrder(waiting);
  }

  @Test
  void waitersAreServedAfterTheMirrorHasFailedToReadTheQueue() {
    HeldLock held = second.lock("a").acquire(FOREVER);
    List<CompletableFuture<HeldLock>> waiting = queueBehindTheHolder(6);
    proxy.dropsEvents = true;
    held.close();
    cluster.advance(MOMENT);
    proxy.dropsEvents = false;
    proxy.failsReadsUnder = "a/";

    cluster.advance(ofSeconds(20)); // the next read is retried until its call times out
    proxy.failsReadsUnder = null;
    cluster.advance(ofSeconds(2));

    assertThat(proxy.failedReads).isPositive();
    assertThat(waiting.get(0)).isCompleted();
    assertServedInOrder(waiting);
  }

  @Test
  void aBurstOfWaitersIsServedIfTheMirrorOfAnEmptyQueueGetsNoEvent() {
    busy.lock("b").acquire(FOREVER); // opens the session
    proxy.dropsEvents = true;
    List<CompletableFuture<HeldLock>> waiting = queueTogether(8);
    CompletableFuture<HeldLock> holder =
        waiting.stream().filter(CompletableFuture::isDone).findAny().orElseThrow();
    waiting.removeIf(CompletableFuture::isDone);

    holder.join().close();
    cluster.advance(ofSeconds(9));

    assertThat(waiting).anyMatch(CompletableFuture::isDone);
    assertServedInOrder(waiting);
  }

  @Test
  void readingTheQueueAgainDoesNotDelayARelease() {
    HeldLock held = second.lock("a").acquire(FOREVER);
    List<CompletableFuture<HeldLock>> waiting = queueBehindTheHolder(6);
    cluster.advance(ofSeconds(100));
    cluster.runUntil("the next read", () -> !watchedKeys().contains("a/"));

    held.close();
    cluster.advance(MOMENT);

    assertThat(waiting.get(0)).isCompleted();
  }

  /** etcd omits the previous value of a key if that value has just been compacted. */
  @Test
  void waitersAreServedIfDeletionsLackThePreviousValue() {
    HeldLock held = second.lock("a").acquire(FOREVER);
    List<CompletableFuture<HeldLock>> waiting = queueBehindTheHolder(6);
    proxy.removesPreviousValues = true;

    held.close();
    cluster.advance(MOMENT);

    assertThat(waiting.get(0)).isCompleted();
    assertServedInOrder(waiting);
  }

  /** The deletion of the second key with the name must not count as the first key's deletion. */
  @Test
  void aReusedKeyNameDoesNotHideAGapInTheEvents() {
    second.lock("b").acquire(FOREVER);
    LeaseId lease = kv.get(KeyRange.prefix("b/")).kvs().get(0).lease();
    String goKey = "a/" + Long.toHexString(lease.value());
    kv.put(goKey, "", put -> put.lease(lease));
    List<CompletableFuture<HeldLock>> openers = queueTogether(4);
    proxy.dropsEvents = true;
    CompletableFuture<HeldLock> other = queueFor(second.lock("a"));
    kv.delete(goKey);
    cluster.advance(MOMENT);
    proxy.dropsEvents = false;
    CompletableFuture<HeldLock> last = queueFor(busy.lock("a"));
    openers.forEach(opener -> opener.cancel(true));
    cluster.advance(ofMillis(50));

    proxy.dropsEvents = true;
    kv.put(goKey, "", put -> put.lease(lease));
    cluster.advance(ofMillis(50));
    proxy.dropsEvents = false;
    kv.delete(goKey);
    cluster.advance(ofSeconds(2));

    assertThat(last).isNotDone();
    assertServedInOrder(List.of(other, last));
  }

  @Test
  void waitersOutlastALossOfQuorumThatIsLongerThanTheCallTimeout() {
    HeldLock held = second.withTtl(FOREVER).lock("a").acquire(FOREVER);
    Lock lock = busy.withTtl(FOREVER).lock("a");
    List<CompletableFuture<Optional<HeldLock>>> waiting =
        Stream.generate(() -> lock.tryAcquireAsync(FOREVER)).limit(6).toList();
    cluster.advance(ofSeconds(1));
    SimulatedMember watched = mirrorsMember();
    SimulatedMember other =
        cluster.members().stream()
            .filter(member -> !member.equals(watched))
            .findFirst()
            .orElseThrow();

    watched.kill();
    other.kill();
    cluster.advance(ofSeconds(25));
    cluster.members().forEach(SimulatedMember::heal);
    cluster.advance(ofSeconds(5));
    held.close();

    assertServedInOrder(
        waiting.stream().map(each -> each.thenApply(Optional::orElseThrow)).toList());
  }

  @Test
  void aForeignKeyDoesNotBlockTheWaiters() {
    List<CompletableFuture<HeldLock>> waiting = queueTogether(6);

    kv.put("a/note", "");
    waiting.add(queueFor(busy.lock("a")));

    assertServedInOrder(waiting);
  }

  @Test
  void aClientWithASmallShareOfTheQueueIsNotWokenByEveryRelease() {
    Stream.generate(() -> second.readLock("a")).limit(40).forEach(lock -> lock.acquire(FOREVER));

    queueTogether(4);

    assertThat(watchedKeys()).doesNotContain("a/");
  }

  @Test
  void waitersKeepTheirMirrorWhenItsMemberDies() {
    HeldLock held = second.lock("a").acquire(FOREVER);
    List<CompletableFuture<HeldLock>> waiting = queueTogether(6);

    mirrorsMember().kill();
    cluster.advance(ofSeconds(4));

    assertThat(watchedKeys()).containsOnlyOnce("a/");
    held.close();
    assertServedInOrder(waiting);
  }

  @Test
  void waitersFailIfARestoreHasRemovedTheirKeys() {
    second.lock("a").acquire(FOREVER);
    busy.lock("b").acquire(FOREVER); // puts the session's lease into the backup
    ConsensusModel.Backup backup = cluster.consensus().backup();
    List<CompletableFuture<HeldLock>> waiting = queueTogether(6);

    cluster.restore(backup);
    cluster.advance(ofSeconds(5));

    assertThat(waiting).allMatch(CompletableFuture::isCompletedExceptionally);
  }

  @Test
  void aTimeoutNamesTheHolderAndAnExpiredWaitReturnsEmpty() {
    second.withHolderName("holder").lock("a").acquire(FOREVER);
    queueTogether(6);

    Optional<HeldLock> tried = busy.lock("a").tryAcquire(ofSeconds(1));

    assertThat(tried).isEmpty();
    assertThatThrownBy(() -> busy.lock("a").acquire(ofSeconds(1)))
        .hasMessageContainingAll("others hold it", "@holder");
    cluster.advance(MOMENT);
    assertThat(queue()).hasSize(7);
  }

  static IntStream seeds() {
    return IntStream.range(0, 20);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void contendersThatGiveUpAtRandomNeverOverlapOrBlockTheQueue(int seed) {
    Random random = new Random(seed);
    List<CompletableFuture<HeldLock>> attempts = queueTogether(8);
    List<HeldLock> holders = new ArrayList<>();
    for (CompletableFuture<HeldLock> attempt : attempts) {
      var unused = attempt.thenAccept(holders::add);
    }

    for (int step = 0; step < 600; step++) {
      switch (random.nextInt(8)) {
        case 0 -> attempts.get(attempts.size() - 1 - random.nextInt(8)).cancel(true);
        case 1, 2 -> startReleasing(holders);
        case 3, 4, 5 -> {
          Lock lock = (random.nextInt(4) == 0 ? second : busy).lock("a");
          attempts.add(lock.acquireAsync(ofMillis(1 + random.nextInt(400))));
          var unused = attempts.get(attempts.size() - 1).thenAccept(holders::add);
        }
        default -> breakOrHealAFollower(random);
      }
      cluster.advance(ofMillis(random.nextInt(8)));
      assertThat(holders).filteredOn(HeldLock::isHeld).hasSizeLessThan(2);
    }
    cluster.members().forEach(SimulatedMember::heal);
    for (int i = 0; i < 50; i++) {
      startReleasing(holders);
      cluster.advance(MOMENT);
    }

    assertThat(holders).hasSizeGreaterThan(10).extracting(HeldLock::token).isSorted();
    assertThat(attempts).allMatch(CompletableFuture::isDone);
    assertThat(queue()).isEmpty();
  }

  private static void startReleasing(List<HeldLock> locks) {
    for (HeldLock lock : locks) {
      var unused = lock.closeAsync();
    }
  }

  private void breakOrHealAFollower(Random random) {
    SimulatedMember follower = cluster.followers().get(0);
    switch (random.nextInt(20)) {
      case 0 -> follower.kill();
      case 1 -> follower.lag(ofMillis(100));
      case 2, 3, 4, 5 -> follower.heal();
      default -> {}
    }
  }

  /** Starts attempts at the same moment, so that the client opens a mirror. */
  private List<CompletableFuture<HeldLock>> queueTogether(int count) {
    List<CompletableFuture<HeldLock>> attempts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      attempts.add(busy.lock("a").acquireAsync(FOREVER));
    }
    cluster.advance(ofSeconds(1));
    return attempts;
  }

  /**
   * Returns attempts in the order of their keys. The first holds, and the others use the mirror.
   */
  private List<CompletableFuture<HeldLock>> queueInOrder(int count) {
    List<CompletableFuture<HeldLock>> openers = queueTogether(4);
    List<CompletableFuture<HeldLock>> attempts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      attempts.add(queueFor(busy.lock("a")));
    }
    assertServedInOrder(openers);
    return attempts;
  }

  /** Returns attempts in the order of their keys. All of them wait on the mirror. */
  private List<CompletableFuture<HeldLock>> queueBehindTheHolder(int count) {
    List<CompletableFuture<HeldLock>> openers = queueTogether(4);
    List<CompletableFuture<HeldLock>> attempts =
        Stream.generate(() -> queueFor(busy.lock("a"))).limit(count).toList();
    openers.forEach(opener -> opener.cancel(true));
    cluster.advance(ofSeconds(2));
    return attempts;
  }

  /** Releases one holder after the other, and checks that only the oldest key's contender holds. */
  private void assertServedInOrder(List<CompletableFuture<HeldLock>> attempts) {
    List<CompletableFuture<HeldLock>> waiting = new ArrayList<>(attempts);
    cluster.advance(ofMillis(20));
    while (!waiting.isEmpty()) {
      cluster.runUntil("a holder", () -> waiting.stream().anyMatch(CompletableFuture::isDone));
      long oldest = queue().get(0).createRevision().value();
      List<CompletableFuture<HeldLock>> holding =
          waiting.stream().filter(CompletableFuture::isDone).toList();
      assertThat(holding).extracting(held -> held.join().token()).containsExactly(oldest);
      waiting.removeIf(CompletableFuture::isDone);
      holding.get(0).join().close();
    }
    cluster.advance(MOMENT);
  }

  private List<KeyValue> queue() {
    return kv.get(KeyRange.prefix("a/")).kvs().stream()
        .filter(key -> !key.lease().isNone())
        .sorted(Comparator.comparing(KeyValue::createRevision))
        .toList();
  }

  private SimulatedMember mirrorsMember() {
    return cluster.members().stream()
        .filter(member -> member.watchedKeys().contains("a/"))
        .findFirst()
        .orElseThrow();
  }

  private List<String> watchedKeys() {
    return cluster.members().stream().flatMap(member -> member.watchedKeys().stream()).toList();
  }
}
