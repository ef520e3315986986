package dev.rondo.etcd.integration.watch;

import static dev.rondo.etcd.integration.rig.ClusterTrait.PROXIED;
import static dev.rondo.etcd.testing.MissingPrerequisite.assumeVersion;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.cluster.Member;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEndedException;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;

/** Tests watches. The names of the tests contain the numbers of scenarios in etcd's own tests. */
@Timeout(120)
@WithFaultRig
class WatchTest {

  @Parameter
  @AutoClose("reset")
  FaultRig rig;

  private final RecordedEvents heard = new RecordedEvents();
  private Etcd client;
  private Etcd past; // connects past the proxies
  private String prefix;

  @BeforeEach
  void connect() {
    List<EtcdMember> members = rig.start(PROXIED).members();
    client = rig.connect();
    past =
        rig.connect(
            builder ->
                builder.endpoints(members.stream().map(EtcdMember::directEndpoint).toList()));
    rig.afterTest(() -> members.forEach(member -> member.proxy().heal()));
    prefix = rig.newPrefix();
  }

  private Watch watch(Consumer<WatchOptions> options) {
    return client.kv().watch(KeyRange.prefix(prefix), options, heard);
  }

  private Revision put(String key, String value) {
    return past.kv().put(prefix + key, value).header().revision();
  }

  /**
   * Compacts, and waits until all members have done so, because a watch may start at any of them.
   */
  private void compact(Revision revision) {
    past.kv().compact(revision);
    long index = applied().max().orElseThrow(); // the member that responded has compacted
    await().until(() -> applied().allMatch(each -> each >= index));
  }

  private LongStream applied() {
    return rig.cluster().members().stream()
        .mapToLong(
            member ->
                past.maintenance()
                    .status(Endpoint.parse(member.directEndpoint()))
                    .raftAppliedIndex());
  }

  private void cutAll() {
    rig.cluster().members().forEach(member -> member.proxy().cut());
  }

  private List<String> puts(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> prefix + "key=" + i).toList();
  }

  @Test
  void manyWatchesEachReceiveOnlyEventsInTheirRange() {
    var heards = new ArrayList<RecordedEvents>();
    for (int i = 0; i < 20; i++) {
      var one = new RecordedEvents();
      heards.add(one);
      KeyRange range =
          i < 10
              ? KeyRange.key(prefix + i)
              : KeyRange.interval(prefix + "0", prefix + (char) ('1' + i - 10));
      client.kv().watch(range, one);
    }

    for (int i = 0; i < 10; i++) {
      put(Integer.toString(i), "x");
    }

    for (int i = 0; i < 10; i++) {
      heards.get(i).awaitChanges(1);
      heards.get(10 + i).awaitChanges(i + 1);
      assertThat(heards.get(i).told()).containsExactly(prefix + i + "=x");
    }
    assertThat(heards.get(19).told()).hasSize(10);
  }

  @Test
  void exposesTheResponseHeadersOfItsFirstCreationAndOfEachBatch() throws InterruptedException {
    var before = past.kv().put(prefix + "key", "0").header();
    var batches = new LinkedBlockingQueue<WatchBatch>();
    var watch =
        client.kv().watch(KeyRange.prefix(prefix), WatchOptions::currentFirst, batches::add);
    var created = watch.header();

    var page = batches.take();
    var written = put("key", "1");
    var change = batches.take();
    while (!(change.events().get(0) instanceof WatchEvent.Put)) {
      change = batches.take();
    }
    cutAll();
    var notice = batches.take();

    var members = past.cluster().list().stream().map(Member::id).toList();
    assertThat(List.of(created, page.header(), change.header(), notice.header()))
        .allSatisfy(
            header -> {
              assertThat(header.clusterId()).isEqualTo(before.clusterId());
              assertThat(header.memberId()).isIn(members);
              assertThat(header.raftTerm()).isPositive();
            });
    assertThat(created.revision()).isLessThan(written);
    assertThat(change.header().revision()).isGreaterThanOrEqualTo(written);
    assertThat(watch.header()).isEqualTo(created);
    var byHand = new WatchBatch(change.events());
    assertThat(byHand).isEqualTo(change).hasSameHashCodeAs(change).isNotEqualTo(page);
    assertThat(byHand.header()).isEqualTo(ResponseHeader.NONE);
  }

  @Test
  void neitherMissesNorRepeatsEventsWhenConnectionsAreCut() {
    var watch = watch(options -> {});

    cutAll();
    put("key", "0");
    heard.awaitChanges(1);
    for (int i = 1; i < 50; i++) {
      put("key", Integer.toString(i));
      if (i % 10 == 0) {
        cutAll();
      }
    }
    heard.awaitChanges(50);

    assertThat(heard.told()).isEqualTo(puts(0, 50));
    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
  }

  @Test
  void aWatchCancelledBeforeItIsCreatedDeliversNothing() {
    rig.cluster().members().forEach(member -> member.proxy().refuse());
    var created = client.kv().async().watch(KeyRange.prefix(prefix), heard);

    created.cancel(true);
    rig.cluster().members().forEach(member -> member.proxy().heal());
    put("key", "0");

    requireSilence(heard);
    assertThat(created).isCancelled();
  }

  @Test
  void aWatchClosedWhileIdleDeliversNothing() {
    var watch = watch(options -> {});

    watch.close();
    put("key", "0");

    requireSilence(heard);
    assertThat(watch.state()).isEqualTo(WatchState.CLOSED);
    assertThat(watch.end()).isEmpty();
  }

  @Test
  void aWatchClosedDuringWritesDeliversAtMostOneMoreBatch() throws InterruptedException {
    var watch = watch(options -> {});
    var iterated = client.kv().watchIterator(KeyRange.prefix(prefix));
    var writer =
        new Thread(
            () -> {
              for (int i = 0; i < 200; i++) {
                put("key", Integer.toString(i));
              }
            });
    writer.start();
    heard.awaitChanges(20);
    assertThat(iterated.hasNext()).isTrue();

    watch.close();
    int most = heard.batches.size() + 1; // one batch may be in flight
    iterated.close();
    writer.join();

    requireSilence(iterated.watch());
    assertThat(heard.batches).hasSizeLessThanOrEqualTo(most);
    assertThat(heard.told()).isEqualTo(puts(0, heard.told().size()));
    assertThat(iterated.hasNext()).isFalse();
  }

  /**
   * Waits until another watch receives a later change, and checks that this watch receives nothing.
   */
  private void requireSilence(RecordedEvents closed) {
    awaitOneMore();
    assertThat(closed.batches).isEmpty();
    assertThat(closed.ends).isEmpty();
  }

  private void requireSilence(Watch closed) {
    awaitOneMore();
    assertThat(closed.state()).isEqualTo(WatchState.CLOSED);
  }

  private void awaitOneMore() {
    var other = new RecordedEvents();
    try (var unused = client.kv().watch(KeyRange.prefix(prefix), other)) {
      put("later", "");
      other.awaitChanges(1);
    }
  }

  @Test
  void catchesUpOnEventsMissedWhileAllMembersWereUnreachable() {
    var watch = watch(options -> {});
    put("key", "0");
    heard.awaitChanges(1);

    rig.cluster().members().forEach(member -> member.proxy().refuse());
    await().until(() -> watch.disconnectedFor().isPresent());
    for (int i = 1; i < 20; i++) {
      put("key", Integer.toString(i));
    }
    rig.cluster().members().forEach(member -> member.proxy().heal());
    heard.awaitChanges(20);

    assertThat(heard.told()).isEqualTo(puts(0, 20));
    await().until(() -> watch.revision().compareTo(Revision.NONE) > 0);
    assertThat(watch.disconnectedFor()).isEmpty();
  }

  @Test
  void aCompactedStartRevisionEndsTheWatchAndReportsTheCompactionRevision() {
    Revision first = put("key", "0");
    Revision last = put("key", "1");
    compact(last);

    watch(options -> options.startRevision(first));
    heard.awaitEnd();

    assertThat(heard.ends).containsExactly(new WatchEnd.Compacted(last));
    assertThat(heard.events()).isEmpty();
  }

  @Test
  void aCompactedStartRevisionCausesAResyncIfRequested() {
    Revision first = put("a", "0");
    put("b", "1");
    Revision last = put("a", "2");
    compact(last);

    watch(options -> options.startRevision(first).resyncWhenCompacted());
    await().until(() -> !heard.events().isEmpty());
    put("c", "3");
    heard.awaitChanges(1);

    assertThat(heard.events().get(0))
        .isInstanceOfSatisfying(
            WatchEvent.Resynced.class,
            all -> {
              assertThat(all.kvs()).extracting(kv -> kv.value().utf8()).containsExactly("2", "1");
              assertThat(all.isFirst() && all.isLast()).isTrue();
            });
    assertThat(heard.told()).containsExactly(prefix + "c=3");
  }

  @Test
  void aWatchEndsIfEventsThatItMissedWhileDisconnectedAreCompacted() {
    watch(options -> {});
    put("key", "0");
    heard.awaitChanges(1);
    rig.cluster().members().forEach(member -> member.proxy().refuse());
    put("key", "1");
    Revision last = put("key", "2");
    compact(last);
    rig.cluster().members().forEach(member -> member.proxy().heal());

    heard.awaitEnd();

    assertThat(heard.told()).isEqualTo(puts(0, 1));
    assertThat(heard.ends).containsExactly(new WatchEnd.Compacted(last));
  }

  @Test
  void closingTheClientEndsItsWatchesAndRejectsNewWatches() {
    var watch = watch(options -> {});
    var iterated = client.kv().watchIterator(KeyRange.prefix(prefix));

    client.close();
    heard.awaitEnd();

    assertThat(heard.ends).containsExactly(new WatchEnd.ConnectionClosed());
    assertThat(watch.end()).contains(new WatchEnd.ConnectionClosed());
    assertThat(watch.state()).isEqualTo(WatchState.ENDED);
    assertThat(catchThrowableOfType(WatchEndedException.class, iterated::hasNext).end())
        .isEqualTo(new WatchEnd.ConnectionClosed());
    var kv = client.kv();
    assertThat(codeOf(() -> kv.watch(KeyRange.prefix(prefix), it -> {}, batch -> {})))
        .isEqualTo(Code.CLOSED);
    assertThat(codeOf(() -> kv.watchIterator(KeyRange.prefix(prefix)))).isEqualTo(Code.CLOSED);
    watch.close();
    iterated.close();
    assertThat(watch.state()).isEqualTo(WatchState.ENDED);
  }

  private static Code codeOf(Runnable call) {
    return catchThrowableOfType(EtcdException.class, call::run).code();
  }

  @Test
  void missesNoEventsWhenTheLeaderIsKilled() {
    var watch = watch(options -> {});
    put("key", "0");
    EtcdMember leader = rig.cluster().awaitLeader();

    leader.kill();
    KvClient patient =
        past.kv().with(call -> call.timeout(PATIENCE).idempotent(true)); // may write twice
    for (int i = 1; i < 10; i++) {
      patient.put(prefix + "key", Integer.toString(i));
    }
    leader.restart();
    heard.awaitChanges(10);
    put("end", "");
    await().until(() -> heard.told().contains(prefix + "end="));

    assertThat(heard.told().stream().distinct().limit(10)).isEqualTo(puts(0, 10));
    assertThat(heard.changes()).extracting(WatchEvent::revision).isSorted().doesNotHaveDuplicates();
    assertThat(watch.end()).isEmpty();
  }

  @Test
  void noPutsAndNoDeletesFilterEvents() {
    var deletes = new RecordedEvents();
    watch(WatchOptions::noDeletes);
    client.kv().watch(KeyRange.prefix(prefix), WatchOptions::noPuts, deletes);

    put("a", "1");
    past.kv().delete(prefix + "a");
    put("b", "2");
    past.kv().delete(prefix + "b");
    heard.awaitChanges(2);
    deletes.awaitChanges(2);

    assertThat(heard.told()).containsExactly(prefix + "a=1", prefix + "b=2");
    assertThat(deletes.told()).containsExactly("-" + prefix + "a", "-" + prefix + "b");
  }

  @Test
  void aReconnectIsReportedAsAnEventButTheCreationIsNot() {
    var created = new AtomicInteger();
    var future = client.kv().async().watch(KeyRange.prefix(prefix), heard);
    var counted = future.thenAccept(watch -> created.incrementAndGet());
    await().until(counted::isDone);
    assertThat(heard.events()).as("the creation itself is no event").isEmpty();
    put("key", "0");
    heard.awaitChanges(1);

    cutAll();
    put("key", "1");
    heard.awaitChanges(2);

    assertThat(created).hasValue(1);
    assertThat(heard.events()).hasSize(3);
    assertThat(heard.events().get(1)).isInstanceOf(WatchEvent.Reconnected.class);
    assertThat(heard.told()).isEqualTo(puts(0, 2));
  }

  @Test
  void onlyWatchesThatRequestPreviousValuesReceiveThem() {
    var plain = new RecordedEvents();
    watch(WatchOptions::prevKv);
    client.kv().watch(KeyRange.prefix(prefix), plain);

    put("a", "1");
    put("a", "2");
    past.kv().delete(prefix + "a");
    heard.awaitChanges(3);
    plain.awaitChanges(3);

    assertThat(heard.changes()).extracting(WatchTest::before).containsExactly("", "1", "2");
    assertThat(plain.changes()).extracting(WatchTest::before).containsOnly("");
    assertThat(((WatchEvent.Put) heard.changes().get(0)).isCreation()).isTrue();
    assertThat(((WatchEvent.Put) heard.changes().get(1)).isCreation()).isFalse();
  }

  @Test
  void requestProgressAdvancesTheRevisionWithoutAnEvent() {
    assumeVersion(rig.backend().version().isAtLeast(3, 5), "3.5 or newer");
    Watch watch = client.kv().watch(KeyRange.prefix(prefix), heard);
    Revision other = client.kv().put("other", "1").header().revision();

    await()
        .until(
            () -> {
              watch.requestProgress(); // the member may lag behind
              return watch.revision().compareTo(other) >= 0;
            });

    assertThat(heard.events()).isEmpty();
  }

  private static String before(WatchEvent change) {
    return ((WatchEvent.Change) change).prevKv().map(KeyValue::value).map(Bytes::utf8).orElse("");
  }

  @Test
  void openingAndClosingWatchesDuringReconnectsDoesNotAffectAnotherWatch()
      throws InterruptedException {
    watch(options -> {});
    var threads = new ArrayList<Thread>();
    for (int t = 0; t < 4; t++) {
      var thread =
          new Thread(
              () -> {
                for (int i = 0; i < 50; i++) {
                  var one = client.kv().watch(KeyRange.prefix(prefix), it -> {}, batch -> {});
                  one.close();
                }
              });
      thread.start();
      threads.add(thread);
    }
    for (int i = 0; i < 10; i++) {
      put("key", Integer.toString(i));
      cutAll();
    }
    for (var thread : threads) {
      thread.join();
    }
    heard.awaitChanges(10);

    assertThat(heard.told()).isEqualTo(puts(0, 10));
    assertThat(heard.ends).isEmpty();
  }

  @Test
  void closingAWatchAndThenTheClientReportsNoFailure() {
    for (int i = 0; i < 20; i++) {
      try (var other = Etcd.builder().endpoints(rig.cluster().endpoints()).build()) {
        var watch = other.kv().watch(KeyRange.prefix(prefix), heard);
        watch.close();
        other.close();

        assertThat(watch.state()).isEqualTo(WatchState.CLOSED);
        assertThat(watch.end()).isEmpty();
      }
    }
    requireSilence(heard);
  }

  @Test
  void closingManyWatchesAndTheClientDuringReconnectsStopsEveryWatch() {
    var heards = new ArrayList<RecordedEvents>();
    var watches = new ArrayList<Watch>();
    for (int i = 0; i < 400; i++) {
      var one = new RecordedEvents();
      heards.add(one);
      watches.add(client.kv().watch(KeyRange.prefix(prefix), one));
    }

    cutAll();
    watches.subList(0, 100).forEach(Watch::close); // while they wait for a new stream
    await().until(() -> watches.get(399).state() == WatchState.ACTIVE);
    cutAll();
    watches.subList(100, 200).forEach(Watch::close);
    put("key", "0");
    awaitAll(heards.subList(200, 400), one -> one.changes().size() == 1);
    cutAll();
    client.close();
    awaitAll(heards.subList(200, 400), one -> !one.ends.isEmpty());

    assertThat(heards.subList(0, 200)).allMatch(one -> one.ends.isEmpty());
    assertThat(heards.subList(0, 100)).allMatch(one -> one.changes().isEmpty());
    assertThat(heards.subList(200, 400))
        .allSatisfy(
            one -> {
              assertThat(one.told()).containsExactlyElementsOf(puts(0, 1));
              assertThat(one.ends).containsExactly(new WatchEnd.ConnectionClosed());
            });
    assertThat(watches.subList(0, 200)).allMatch(one -> one.state() == WatchState.CLOSED);
    assertThat(watches.subList(200, 400)).allMatch(one -> one.state() == WatchState.ENDED);
  }

  private static void awaitAll(List<RecordedEvents> all, Predicate<RecordedEvents> condition) {
    await().until(() -> all.stream().allMatch(condition));
  }

  @Test
  @Measured
  void closesPromptlyWhileEtcdIsUnreachable() {
    var watch = watch(options -> {});
    rig.cluster().members().forEach(member -> member.proxy().refuse());
    await().until(() -> watch.state() == WatchState.DISCONNECTED);

    long start = System.nanoTime();
    watch.close();
    client.close();

    Timed.check(
        () -> assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(ofSeconds(3)));
    assertThat(watch.state()).isEqualTo(WatchState.CLOSED);
    assertThat(heard.ends).isEmpty();
  }

  @Test
  void aBatchLargerThanMaxResponseBytesIsDeliveredCompletely() {
    String large = "x".repeat(1_000_000);
    Revision first = put("0", large);
    for (int i = 1; i < 8; i++) {
      put(Integer.toString(i), large);
    }
    try (var small =
        Connection.builder()
            .endpoints(rig.cluster().endpoints())
            .maxResponseBytes(3_000_000)
            .build()) {
      KvClient.over(small)
          .watch(KeyRange.prefix(prefix), options -> options.startRevision(first), heard);
      heard.awaitChanges(8);
    }

    assertThat(heard.changes())
        .extracting(change -> ((WatchEvent.Put) change).kv().value().size())
        .containsExactly(
            1_000_000, 1_000_000, 1_000_000, 1_000_000, 1_000_000, 1_000_000, 1_000_000, 1_000_000);
  }

  /** etcd sends one event in one message, whatever its size. */
  @Test
  void anEventLargerThanMaxResponseBytesEndsOnlyItsOwnWatch() {
    var others = new ArrayList<RecordedEvents>();
    try (var small =
        Connection.builder()
            .endpoints(rig.cluster().endpoints())
            .maxResponseBytes(500_000)
            .build()) {
      KvClient kv = KvClient.over(small);
      for (int i = 0; i < 5; i++) {
        var other = new RecordedEvents();
        others.add(other);
        kv.watch(KeyRange.key(prefix + "other"), other);
      }
      kv.watch(KeyRange.prefix(prefix), heard);
      put("key", "0");

      Revision large = put("large", "x".repeat(1_000_000));
      heard.awaitEnd();
      put("other", "1");
      awaitAll(others, other -> other.changes().size() == 1);

      assertThat(heard.told()).isEqualTo(puts(0, 1));
      assertThat(heard.ends).containsExactly(new WatchEnd.TooLarge(large));
      assertThat(others).allMatch(other -> other.ends.isEmpty());
    }
  }

  /**
   * etcd splits a history at its own limit, which the client cannot change. The companion splits it
   * earlier.
   */
  @Test
  void historyFragmentsLargerThanMaxResponseBytesEndTheWatch() {
    Revision first = put("0", "x".repeat(400_000));
    for (int i = 1; i < 8; i++) {
      put(Integer.toString(i), "x".repeat(400_000));
    }
    try (var small =
        Connection.builder()
            .endpoints(rig.cluster().endpoints())
            .maxResponseBytes(500_000)
            .build()) {
      KvClient.over(small)
          .watch(KeyRange.prefix(prefix), options -> options.startRevision(first), heard);
      await().until(() -> !heard.ends.isEmpty() || heard.changes().size() == 8);

      assertThat(heard.changes()).hasSize(rig.backend().isReal() ? 0 : 8);
      assertThat(heard.ends)
          .isEqualTo(rig.backend().isReal() ? List.of(new WatchEnd.TooLarge(first)) : List.of());
    }
  }

  @Test
  void aFarFutureStartRevisionIsAcceptedAndDoesNotAffectOtherWatches() {
    var never = new RecordedEvents();
    watch(options -> {});

    try (var waiting =
        client
            .kv()
            .watch(
                KeyRange.prefix(prefix),
                options -> options.startRevision(Revision.of(Long.MAX_VALUE)),
                never)) {
      put("key", "0");
      heard.awaitChanges(1);
      cutAll();
      put("key", "1");
      heard.awaitChanges(2);

      await().until(() -> waiting.state() == WatchState.ACTIVE);
      assertThat(never.changes()).isEmpty();
      assertThat(never.ends).isEmpty();
    }
  }

  @Test
  void aTransactionIsOneBatchAndAFutureRevisionIsAwaited() {
    Revision now = put("key", "0");
    watch(options -> options.startRevision(Revision.of(now.value() + 2)));

    put("too early", "1");
    past.kv()
        .txn(
            Txn.of(
                Op.put(prefix + "a", "2"), Op.put(prefix + "b", "3"), Op.put(prefix + "c", "4")));
    heard.awaitChanges(3);

    assertThat(heard.batches).hasSize(1);
    assertThat(heard.told()).containsExactly(prefix + "a=2", prefix + "b=3", prefix + "c=4");
  }

  @Test
  void aSlowListenerMissesNoEventsAndDoesNotBlockOtherWatches() {
    var goOn = new CountDownLatch(1);
    var quick = new RecordedEvents();
    var slow =
        client
            .kv()
            .watch(
                KeyRange.prefix(prefix),
                options -> options.bufferEvents(10),
                batch -> {
                  await().until(() -> goOn.getCount() == 0);
                  heard.onBatch(batch);
                });
    client.kv().watch(KeyRange.prefix(prefix), quick);

    for (int i = 0; i < 200; i++) {
      put("key", Integer.toString(i));
    }
    quick.awaitChanges(200);
    await().until(() -> slow.state() == WatchState.BEHIND);
    goOn.countDown();
    heard.awaitChanges(200);

    assertThat(heard.told()).isEqualTo(puts(0, 200));
    await().until(() -> slow.state() == WatchState.ACTIVE);
  }

  @Test
  void anIteratorReturnsEachEventOnceAndInOrderAcrossReconnects() {
    Revision first = put("key", "0");
    try (var changes =
        client
            .kv()
            .watchIterator(KeyRange.prefix(prefix), options -> options.startRevision(first))) {
      for (int i = 1; i < 30; i++) {
        put("key", Integer.toString(i));
        if (i % 7 == 0) {
          cutAll();
        }
      }
      var seen = new ArrayList<String>();
      while (seen.size() < 30) {
        for (WatchEvent event : changes.next().events()) {
          if (event instanceof WatchEvent.Put put) {
            seen.add(put.kv().value().utf8());
          }
        }
      }

      assertThat(seen).isEqualTo(IntStream.range(0, 30).mapToObj(Integer::toString).toList());
      assertThat(changes.next(ofMillis(1)).stream().flatMap(it -> it.events().stream()))
          .noneMatch(WatchEvent.Put.class::isInstance);
    }
  }
}
