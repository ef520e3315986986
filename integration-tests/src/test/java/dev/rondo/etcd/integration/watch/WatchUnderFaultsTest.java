package dev.rondo.etcd.integration.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.integration.Sleep;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.TxnResult;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests many watches of one client while another client writes all the time. The member that serves
 * the watches and the leader take turns at being killed, frozen or isolated.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
@Timeout(600)
class WatchUnderFaultsTest {
  private static final Duration LONG_WAIT = Duration.ofSeconds(60);
  private static final int KEYS = 1_000;
  private static final int WRITES_PER_SECOND = 200;
  private static final int FAULTS = Lengths.of(3, 36);
  private static final Duration FAULT = Lengths.of(Duration.ofMillis(1_500), Duration.ofSeconds(3));
  private static final Duration REST = Duration.ofMillis(500);

  @Parameter EtcdBackend backend;

  private final Map<String, Heard> byKey =
      Stream.iterate(0, i -> i < KEYS, i -> i + 1)
          .collect(Collectors.toMap(WatchUnderFaultsTest::key, any -> new Heard()));
  private final Heard all = new Heard();
  private final Queue<CompletableFuture<TxnResult>> writes = new ConcurrentLinkedQueue<>();
  private final AtomicInteger written = new AtomicInteger();
  private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
  private EtcdCluster cluster;
  private Etcd watching;
  private Etcd writing;

  /** Records the batches and the end of one watch. */
  private static final class Heard implements WatchListener {
    private final Queue<WatchBatch> batches = new ConcurrentLinkedQueue<>();
    private final Queue<WatchEnd> ends = new ConcurrentLinkedQueue<>();

    @Override
    public void onBatch(WatchBatch batch) {
      batches.add(batch);
    }

    @Override
    public void onEnd(WatchEnd end) {
      ends.add(end);
    }

    List<WatchEvent> changes() {
      return batches.stream()
          .flatMap(batch -> batch.events().stream())
          .filter(WatchEvent.Put.class::isInstance)
          .toList();
    }

    /** Returns the member that sent the latest changes, if they came after this many batches. */
    Optional<MemberId> senderAfter(int count) {
      return batches.stream()
          .skip(count)
          .filter(batch -> batch.events().get(0) instanceof WatchEvent.Put)
          .map(batch -> batch.header().memberId())
          .reduce((earlier, later) -> later);
    }

    long breaks() {
      return batches.stream()
          .filter(batch -> batch.events().get(0) instanceof WatchEvent.Reconnected)
          .count();
    }
  }

  private static String key(int number) {
    return "fault/" + (number % KEYS);
  }

  @BeforeEach
  void start() {
    cluster = backend.cluster().members(3).partitionable().start();
    watching = Etcd.builder().endpoints(cluster.endpoints()).build();
    writing = Etcd.builder().endpoints(cluster.endpoints()).policy(PickPolicy.LEADER_FIRST).build();
  }

  @AfterEach
  void stop() {
    if (cluster == null) {
      return; // skipped: this machine cannot partition etcd
    }
    writer.shutdownNow();
    watching.close();
    writing.close();
    cluster.close();
  }

  @Test
  void eachWatchHearsTheExactHistoryOfItsRange() {
    List<Watch> watches = watch();
    AsyncKvClient kv = writing.kv().with(call -> call.timeout(Duration.ofSeconds(3))).async();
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
  private List<Watch> watch() {
    await().until(() -> AllConnected.of(watching.connection()));
    var created = new ArrayList<CompletableFuture<Watch>>();
    created.add(watch(KeyRange.prefix("fault/"), all));
    byKey.forEach((key, heard) -> created.add(watch(KeyRange.key(key), heard)));
    return created.stream().map(CompletableFuture::join).toList();
  }

  private CompletableFuture<Watch> watch(KeyRange range, Heard heard) {
    return watching.kv().async().watch(range, heard);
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
    EtcdMember victim = number % 2 == 0 ? memberOfWatches() : cluster.awaitLeader();
    switch (number % 3) {
      case 0 -> {
        victim.kill();
        Sleep.of(FAULT);
        victim.restart();
      }
      case 1 -> {
        victim.pause();
        Sleep.of(FAULT);
        victim.resume();
      }
      default -> {
        victim.isolate();
        Sleep.of(FAULT);
        victim.heal();
      }
    }
    Sleep.of(REST);
  }

  /** Returns the member that sends the next changes. */
  private EtcdMember memberOfWatches() {
    int heard = all.batches.size();
    MemberId sender =
        await()
            .atMost(LONG_WAIT)
            .until(() -> all.senderAfter(heard), Optional::isPresent)
            .orElseThrow();
    return cluster.memberWithId(sender.value());
  }

  /** Returns all events, as a new client receives them that saw none of the faults. */
  private List<WatchEvent> history() {
    var told = new Heard();
    try (Etcd fresh = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      Revision end = fresh.kv().put("fault/end", "").header().revision();
      fresh
          .kv()
          .watch(KeyRange.prefix("fault/"), options -> options.startRevision(Revision.of(1)), told);
      await()
          .atMost(LONG_WAIT)
          .until(() -> told.changes().stream().anyMatch(it -> it.revision().equals(end)));
    }
    return told.changes();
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
    long breaks = all.breaks() + byKey.values().stream().mapToLong(Heard::breaks).sum();
    System.out.printf(
        "[watches] %s, %d faults: %d writes, %d failed, %d events, %d breaks of all watches%n",
        backend,
        FAULTS,
        written.get(),
        writes.stream().filter(CompletableFuture::isCompletedExceptionally).count(),
        history.size(),
        breaks);
    assertThat(breaks).as("a watch was interrupted").isPositive();
  }
}
