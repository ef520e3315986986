package dev.rondo.etcd.integration;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records all events of one watch. */
public final class RecordedEvents implements WatchListener {

  public final List<WatchBatch> batches = new CopyOnWriteArrayList<>();
  public final List<WatchEnd> ends = new CopyOnWriteArrayList<>();

  /**
   * Returns the past puts and deletes of a range. One of them must have the revision {@code last}.
   */
  public static List<WatchEvent> replay(
      KvClient kv, KeyRange range, Revision first, Revision last) {
    var heard = new RecordedEvents();
    try (var unused = kv.watch(range, options -> options.startRevision(first), heard)) {
      await()
          .atMost(PATIENCE.multipliedBy(2))
          .until(() -> heard.changes().stream().anyMatch(change -> change.revision().equals(last)));
    }
    return heard.changes();
  }

  @Override
  public void onBatch(WatchBatch batch) {
    batches.add(batch);
  }

  @Override
  public void onEnd(WatchEnd end) {
    ends.add(end);
  }

  public List<WatchEvent> events() {
    return batches.stream().flatMap(batch -> batch.events().stream()).toList();
  }

  /** Returns the puts and deletes in the order in which they were delivered. */
  public List<WatchEvent> changes() {
    return events().stream().filter(WatchEvent.Change.class::isInstance).toList();
  }

  /** Returns the puts and deletes as text, such as {@code key=value} or {@code -key}. */
  public List<String> told() {
    return changes().stream().map(RecordedEvents::text).toList();
  }

  private static String text(WatchEvent change) {
    return change instanceof WatchEvent.Put put
        ? put.kv().key().utf8() + "=" + put.kv().value().utf8()
        : "-" + ((WatchEvent.Change) change).key().utf8();
  }

  public void awaitChanges(int count) {
    await().until(() -> changes().size() >= count);
  }

  public void awaitEnd() {
    await().until(() -> !ends.isEmpty());
  }
}
