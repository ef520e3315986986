package dev.rondo.etcd.coordination;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.WatchRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests on simulated time that no wait in a queue depends on a watch event, and what that costs.
 */
@Slow
class LostEventsTest extends TwoProcesses {
  private static final Duration NEAR_BOUND = ofSeconds(10);
  private static final Duration FAR_BOUND = ofMinutes(5);
  private static final Duration DAY = Duration.ofDays(1);

  private final FaultyProxy proxy = new FaultyProxy();
  private final RequestCounter requests =
      RequestCounter.ofMessages(
          sent ->
              sent instanceof TxnRequest
                  || sent instanceof RangeRequest
                  || (sent instanceof WatchRequest watch && !watch.hasProgressRequest()));
  private final SimulatedProcess lossyProcess = cluster.newProcess();
  private final Connection lossyConnection =
      cluster.connect(
          lossyProcess,
          Connection.builder()
              .grpc(GrpcTuning.builder().interceptor(requests).interceptor(proxy).build()));
  private final CoordinationClient lossy = CoordinationClient.over(lossyConnection);
  private final List<String> leaders = new ArrayList<>();

  enum Kind {
    LOCK,
    READ_LOCK,
    SEMAPHORE,
    ELECTION;

    /** Takes all permits, and returns one of them. */
    HeldLock block(CoordinationClient client) {
      if (this != SEMAPHORE) {
        return client.lock("a").acquire(DAY);
      }
      client.semaphore("a", 2).acquire(DAY);
      return client.semaphore("a", 2).acquire(DAY);
    }

    CompletableFuture<? extends HeldLock> start(CoordinationClient client) {
      return switch (this) {
        case LOCK -> client.lock("a").acquireAsync(DAY);
        case READ_LOCK -> client.readLock("a").acquireAsync(DAY);
        case SEMAPHORE -> client.semaphore("a", 2).acquireAsync(DAY);
        case ELECTION -> client.election("a").campaignAsync("next", DAY);
      };
    }
  }

  @ParameterizedTest
  @EnumSource
  void theFirstWaiterGetsItsTurnWithinTenSecondsOfALostRelease(Kind kind) {
    HeldLock held = kind.block(second);
    CompletableFuture<?> waiting = kind.start(lossy);
    cluster.advance(ofSeconds(25));
    assertThat(waiting).isNotDone();

    withoutEvents(held::close);
    cluster.advance(NEAR_BOUND.minus(MOMENT));

    assertThat(waiting).isCompleted();
  }

  @Test
  void aWriterBehindManyReadersCountsAsTheFirstWaiter() {
    List<HeldLock> readers =
        Stream.generate(() -> second.readLock("a").acquire(DAY)).limit(60).toList();
    CompletableFuture<HeldLock> writer = queueFor(lossy.lock("a"));

    withoutEvents(() -> readers.forEach(HeldLock::close));
    cluster.advance(NEAR_BOUND);

    assertThat(writer).isCompleted();
  }

  @Test
  void recordsDoNotCountAsReadersAhead() {
    IntStream.range(0, 60).forEach(i -> kv.put("a/records/" + i, ""));
    HeldLock writer = second.lock("a").acquire(DAY);
    CompletableFuture<HeldLock> reader = queueFor(lossy.readLock("a"));

    withoutEvents(writer::close);
    cluster.advance(NEAR_BOUND);

    assertThat(reader).isCompleted();
  }

  @Test
  void aWaiterThatJoinedFarBehindGetsItsTurnWithinFiveMinutes() {
    HeldLock held = second.lock("a").acquire(DAY);
    List<CompletableFuture<HeldLock>> ahead =
        Stream.generate(() -> second.lock("a").acquireAsync(DAY)).limit(100).toList();
    cluster.advance(ofSeconds(1));
    CompletableFuture<?> last = Kind.LOCK.start(lossy);
    cluster.advance(MOMENT);

    withoutEvents(
        () -> {
          ahead.forEach(attempt -> attempt.cancel(true));
          held.close();
          cluster.advance(ofSeconds(1));
        });
    cluster.advance(FAR_BOUND.minusSeconds(2));

    assertThat(last).isCompleted();
  }

  @Test
  void aWaiterFailsIfTheDeletionOfItsOwnKeyIsLost() {
    second.lock("a").acquire(DAY);
    CompletableFuture<HeldLock> waiting = queueFor(lossy.withHolderName("waiter").lock("a"));

    withoutEvents(
        () ->
            kv.get(KeyRange.prefix("a/")).kvs().stream()
                .filter(key -> key.key().utf8().endsWith("@waiter"))
                .forEach(key -> kv.delete(key.key())));
    cluster.advance(NEAR_BOUND);

    assertThat(waiting).isCompletedExceptionally();
  }

  @Test
  void aHolderLearnsWithinOneTtlOfADeletionWhoseEventIsLost() {
    HeldLock held = lossy.lock("a").acquire(DAY);
    List<String> told = new ArrayList<>();
    held.onLoss(() -> told.add("lost"));
    cluster.advance(ofSeconds(1));

    withoutEvents(() -> kv.delete(KeyRange.prefix("a/")));
    cluster.advance(TTL);

    assertThat(told).containsExactly("lost");
  }

  @Test
  void aWaiterOutlastsAnOutageInWhichItsReadsFail() {
    HeldLock held = second.withTtl(FOREVER).lock("a").acquire(DAY);
    CompletableFuture<Optional<HeldLock>> waiting =
        lossy.withTtl(FOREVER).lock("a").tryAcquireAsync(DAY);
    cluster.advance(ofSeconds(1));

    cluster.followers().forEach(SimulatedMember::kill);
    cluster.advance(ofSeconds(45));
    cluster.members().forEach(SimulatedMember::heal);
    cluster.advance(ofSeconds(5));
    withoutEvents(held::close);
    cluster.advance(NEAR_BOUND);

    assertThat(waiting).isCompletedWithValueMatching(Optional::isPresent);
  }

  /** Each waiter has a client of its own, so that no mirror shares the reads. */
  @ParameterizedTest
  @EnumSource(names = {"LOCK", "READ_LOCK", "SEMAPHORE"})
  void aThousandWaitersMakeAFewRequestsASecond(Kind kind) {
    kind.block(second);
    Session session = lossy.session(FOREVER);
    for (int i = 0; i < 1000; i++) {
      var unused = kind.start(CoordinationClient.over(lossyConnection).with(session));
      cluster.advance(ofMillis(10));
    }
    cluster.advance(ofSeconds(1));
    requests.reset();

    cluster.advance(FAR_BOUND);

    assertThat(requests.count() / (double) FAR_BOUND.toSeconds()).isBetween(3.0, 6.0);
  }

  @Test
  void anObserverFindsTheNextLeaderWhileOtherEventsKeepArriving() {
    Leadership old = second.election("a").campaign("old", DAY);
    var unused = second.election("a").campaignAsync("new", DAY);
    observe(lossy);
    cluster.advance(ofSeconds(25));

    withoutEvents(old::close);
    for (int i = 0; i < 9; i++) {
      unused = first.election("a").campaignAsync("impatient", ofMillis(500));
      cluster.advance(ofSeconds(1));
    }

    assertThat(leaders).containsExactly("old", "new");
  }

  @Test
  void anObserverFindsAFirstLeaderANewValueAndAResignationWithoutAnyEvent() {
    observe(lossy);
    proxy.dropsEvents = true;

    Leadership leader = second.election("a").campaign("first", DAY);
    cluster.advance(NEAR_BOUND);
    leader.proclaim("second");
    cluster.advance(NEAR_BOUND);
    leader.close();
    cluster.advance(NEAR_BOUND);

    assertThat(leaders).containsExactly("none", "first", "second", "none");
  }

  @Test
  void aLateEventDoesNotDelayAnObserversNextRead() {
    Leadership leader = second.election("a").campaign("first", DAY);
    observe(lossy);

    withEventsAfterTheNextRead(() -> leader.proclaim("second"));
    withoutEvents(leader::close);
    cluster.advance(NEAR_BOUND.minus(MOMENT));

    assertThat(leaders).containsExactly("first", "second", "none");
  }

  @Test
  void anObserverThatLagsBehindItsReadsSkipsNoValue() {
    Leadership leader = second.election("a").campaign("0", DAY);
    observe(lossy.with(call -> call.executor(task -> lossyProcess.after(ofMillis(300), task))));
    requests.reset();

    for (int value = 1; value < 300; value++) {
      leader.proclaim(Integer.toString(value));
      cluster.advance(MOMENT);
    }
    cluster.advance(ofMinutes(2));

    assertThat(leaders).isEqualTo(IntStream.range(0, 300).mapToObj(Integer::toString).toList());
    assertThat(requests.messages()).as("no resync").noneMatch(WatchRequest.class::isInstance);
  }

  @Test
  void anObserverReadsOnlyTheLeadersKeyAndStopsWhenItIsClosed() {
    second.election("a").campaign("leader", DAY);
    var observing = lossy.election("a").observe(leader -> {});
    requests.reset();

    cluster.advance(ofMinutes(1));
    assertThat(requests.messages())
        .hasSizeBetween(6, 9)
        .allMatch(
            sent ->
                sent instanceof RangeRequest read
                    && read.getRangeEnd().isEmpty()
                    && read.getKeysOnly());

    observing.close();
    cluster.advance(MOMENT);
    requests.reset();
    cluster.advance(ofMinutes(1));
    assertThat(requests.messages()).isEmpty();
  }

  private void observe(CoordinationClient client) {
    client
        .election("a")
        .observe(leader -> leaders.add(leader.map(key -> key.value().utf8()).orElse("none")));
  }

  private void withEventsAfterTheNextRead(Runnable change) {
    List<Runnable> held = new ArrayList<>();
    proxy.eventDelivery = held::add;
    change.run();
    cluster.advance(MOMENT);
    requests.reset();
    cluster.runUntil("the next read", () -> requests.count() > 0);
    cluster.advance(MOMENT);

    proxy.eventDelivery = Runnable::run;
    assertThat(held).isNotEmpty();
    held.forEach(Runnable::run);
    cluster.advance(MOMENT);
  }

  private void withoutEvents(Runnable change) {
    proxy.dropsEvents = true;
    change.run();
    cluster.advance(MOMENT);
    proxy.dropsEvents = false;
    assertThat(proxy.droppedResponses).isPositive();
  }
}
