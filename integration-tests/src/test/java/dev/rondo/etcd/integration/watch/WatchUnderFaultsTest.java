package dev.rondo.etcd.integration.watch;

import static dev.rondo.etcd.integration.rig.ClusterTrait.PARTITIONABLE;
import static dev.rondo.etcd.testing.fault.Fault.FROZEN;
import static dev.rondo.etcd.testing.fault.Fault.ISOLATED;
import static dev.rondo.etcd.testing.fault.Fault.KILLED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TxnResult;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;

/**
 * Tests many watches of one client while another client writes all the time. The member that serves
 * the watches and the leader take turns at being killed, frozen or isolated.
 */
@WithFaultRig
@Timeout(600)
class WatchUnderFaultsTest {
  private static final Duration LONG_WAIT = Duration.ofSeconds(60);
  private static final int KEYS = 1_000;
  private static final int WRITES_PER_SECOND = 200;
  private static final int FAULTS = Lengths.of(3, 36);
  private static final Duration FAULT = Lengths.of(Duration.ofMillis(1_500), Duration.ofSeconds(3));
  private static final Duration REST = Duration.ofMillis(500);

  @Parameter @AutoClose FaultRig rig;

  private final Map<String, RecordedEvents> byKey =
      Stream.iterate(0, i -> i < KEYS, i -> i + 1)
          .collect(Collectors.toMap(WatchUnderFaultsTest::key, any -> new RecordedEvents()));
  private final RecordedEvents all = new RecordedEvents();
  private final Queue<CompletableFuture<TxnResult>> writes = new ConcurrentLinkedQueue<>();
  private final AtomicInteger written = new AtomicInteger();
  private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();

  private static String key(int number) {
    return "fault/" + (number % KEYS);
  }

  @Test
  void eachWatchReceivesTheExactHistoryOfItsRange() {
    EtcdCluster cluster = rig.start(PARTITIONABLE);
    List<Watch> watches = watch(rig.connect().kv().async());
    rig.afterTest(writer::shutdownNow);
    AsyncKvClient kv =
        rig.connect(PickPolicy.LEADER_FIRST)
            .kv()
            .with(call -> call.timeout(Duration.ofSeconds(3)))
            .async();
    var unused =
        writer.scheduleAtFixedRate(
            () -> write(kv), 0, 1_000_000 / WRITES_PER_SECOND, TimeUnit.MICROSECONDS);

    for (int i = 0; i < FAULTS; i++) {
      disturb(i);
    }
    writer.shutdown();
    cluster.awaitHealthy(LONG_WAIT);
    await().atMost(LONG_WAIT).until(() -> writes.stream().allMatch(CompletableFuture::isDone));

    List<WatchEvent> history = history();
    await().atMost(LONG_WAIT).until(() -> all.changes().size() >= history.size());
    assertThat(all.changes()).isEqualTo(history);
    assertThat(all.batches.stream().flatMap(WatchUnderFaultsTest::revisions))
        .as("no revision is in two batches")
        .doesNotHaveDuplicates();
    Map<String, List<WatchEvent>> expected =
        history.stream().collect(Collectors.groupingBy(WatchUnderFaultsTest::key));
    await()
        .atMost(LONG_WAIT)
        .until(
            () ->
                byKey.entrySet().stream()
                    .allMatch(
                        watch ->
                            watch.getValue().changes().size()
                                >= expected.getOrDefault(watch.getKey(), List.of()).size()));
    byKey.forEach(
        (key, heard) -> {
          assertThat(heard.changes()).as(key).isEqualTo(expected.getOrDefault(key, List.of()));
          assertThat(heard.ends).as(key).isEmpty();
        });
    assertThat(watches).allMatch(watch -> watch.end().isEmpty());
    requireAcknowledgedIn(history);
    report(history);
  }

  /** Creates the watches while all members are connected, so that any of them may serve them. */
  private List<Watch> watch(AsyncKvClient kv) {
    var created = new ArrayList<CompletableFuture<Watch>>();
    created.add(kv.watch(KeyRange.prefix("fault/"), all));
    byKey.forEach((key, heard) -> created.add(kv.watch(KeyRange.key(key), heard)));
    return created.stream().map(CompletableFuture::join).toList();
  }

  /** Writes one key, or three keys in one transaction. */
  private void write(AsyncKvClient kv) {
    int number = written.getAndIncrement();
    Op[] puts =
        Stream.iterate(0, i -> i < (number % 10 == 0 ? 3 : 1), i -> i + 1)
            .map(i -> Op.put(key(7 * number + i), Integer.toString(number)))
            .toArray(Op[]::new);
    writes.add(kv.txn(Txn.of(puts)));
  }

  private void disturb(int number) {
    EtcdMember victim = number % 2 == 0 ? memberOfWatches() : rig.leader();
    rig.during(
        List.of(KILLED, FROZEN, ISOLATED).get(number % 3), List.of(victim), () -> Sleep.of(FAULT));
    Sleep.of(REST);
  }

  /** Returns the member that sends the next changes. */
  private EtcdMember memberOfWatches() {
    int heard = all.batches.size();
    MemberId sender =
        await()
            .atMost(LONG_WAIT)
            .until(() -> senderAfter(heard), Optional::isPresent)
            .orElseThrow();
    return rig.cluster().memberWithId(sender.value());
  }

  /** Returns the member that sent the latest changes, if they came after this many batches. */
  private Optional<MemberId> senderAfter(int count) {
    return all.batches.stream()
        .skip(count)
        .filter(batch -> batch.events().get(0) instanceof WatchEvent.Put)
        .map(batch -> batch.header().memberId())
        .reduce((earlier, later) -> later);
  }

  /** Returns all events, as a new client receives them that saw none of the faults. */
  private List<WatchEvent> history() {
    KvClient fresh = rig.connect().kv();
    Revision end = fresh.put("fault/end", "").header().revision();
    return RecordedEvents.replay(fresh, KeyRange.prefix("fault/"), Revision.of(1), end);
  }

  private static String key(WatchEvent event) {
    return ((WatchEvent.Put) event).kv().key().utf8();
  }

  private static Stream<Revision> revisions(WatchBatch batch) {
    return batch.events().stream()
        .filter(WatchEvent.Put.class::isInstance)
        .map(WatchEvent::revision)
        .distinct();
  }

  private void requireAcknowledgedIn(List<WatchEvent> history) {
    List<Revision> acknowledged =
        writes.stream()
            .filter(write -> !write.isCompletedExceptionally())
            .map(write -> write.join().header().revision())
            .toList();
    assertThat(acknowledged).hasSizeGreaterThan(written.get() / 4).doesNotHaveDuplicates();
    assertThat(history.stream().map(WatchEvent::revision).distinct().toList())
        .containsAll(acknowledged);
  }

  private void report(List<WatchEvent> history) {
    long breaks =
        Stream.concat(Stream.of(all), byKey.values().stream())
            .flatMap(heard -> heard.events().stream())
            .filter(WatchEvent.Reconnected.class::isInstance)
            .count();
    System.out.printf(
        "[watches] %s, %d faults: %d writes, %d failed, %d events, %d breaks of all watches%n",
        rig,
        FAULTS,
        written.get(),
        writes.stream().filter(CompletableFuture::isCompletedExceptionally).count(),
        history.size(),
        breaks);
    assertThat(breaks).as("a watch was interrupted").isPositive();
  }
}
