package dev.rondo.etcd.integration.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.cache.CacheChange;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.testing.CapturedLog;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** A listener that throws at the first of 201 changes, which arrive in one batch. */
@Timeout(120)
@Isolated // reads the log
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class FailingListenerTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();
  private final List<Long> handled = new CopyOnWriteArrayList<>();
  private final KvClient kv;

  FailingListenerTest(SingleMember etcd) {
    this.kv = etcd.kv().namespace(etcd.newPrefix());
  }

  /** Returns the revision of the bad value. */
  private Revision writeChanges() {
    Revision first = kv.put("n/bad", "a secret").header().revision();
    IntStream.range(0, 200).forEach(i -> kv.put("n/" + i, Integer.toString(i)));
    return first;
  }

  private void watchFrom(Revision first, WatchListener listener) {
    kv.watch(KeyRange.prefix("n/"), options -> options.startRevision(first), listener);
  }

  private void handle(WatchEvent event) {
    handled.add(((WatchEvent.Put) event).value(Codec.int64()));
  }

  @Test
  void theWarningForAFailedBatchIncludesItsFirstAndLastRevision() {
    Revision first = writeChanges();

    watchFrom(first, batch -> batch.events().forEach(this::handle));

    await().until(() -> log.text().contains("forEachEvent"));
    assertThat(log.text())
        .contains("revisions %s to %s".formatted(first, first.value() + 200), "its 201 events");
  }

  @Test
  void forEachEventHandlesAllOtherChanges() {
    Revision first = writeChanges();

    watchFrom(first, batch -> batch.forEachEvent(this::handle));

    await().until(() -> handled.size() == 200);
    assertThat(handled).isSorted();
    assertThat(log.text()).contains("revision " + first, "n/bad").doesNotContain("secret");
  }

  @Test
  void aTypedWatchReportsTheKeyAndHandlesAllOtherChanges() {
    Revision first = writeChanges();

    kv.typed("n/", Codec.int64()).watch(first, change -> handled.add(change.value().orElseThrow()));

    await().until(() -> handled.size() == 200);
    assertThat(log.text()).containsOnlyOnce("n/bad").doesNotContain("secret");
  }

  @Test
  void aTypedListenerThatThrowsIsCalledWithTheNextChange() {
    Revision first = writeChanges();

    kv.typed("n/", Codec.utf8())
        .watch(first, change -> handled.add(Long.valueOf(change.value().orElseThrow())));

    await().until(() -> handled.size() == 200);
    assertThat(log.text()).contains("skipping a change of revision " + first);
  }

  @Test
  void aCacheListenerContinuesAfterAFailedChangeOnlyWithForEachChange() {
    Consumer<CacheChange> handle =
        change -> handled.add(((CacheChange.Put) change).value(Codec.int64()));
    try (KeyCache cache = kv.cache(KeyRange.prefix("n/"))) {
      cache.onChange(batch -> batch.changes().forEach(handle));
      cache.onChange(batch -> batch.forEachChange(handle));

      Revision both =
          kv.txn(Txn.of(Op.put("n/bad", "x"), Op.put("n/good", "1"))).header().revision();

      await()
          .until(() -> !handled.isEmpty() && log.text().contains("use forEachChange to continue"));
      assertThat(handled).containsExactly(1L);
      assertThat(log.text()).contains("revisions %s to %s".formatted(both, both), "its 2 changes");
    }
  }
}
