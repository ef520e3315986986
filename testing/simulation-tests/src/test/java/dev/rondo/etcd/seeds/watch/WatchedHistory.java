package dev.rondo.etcd.seeds.watch;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.seeds.kv.Tenants;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import dev.rondo.etcd.simulation.member.Epoch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks what one watch delivers: contents that the store had, and then the changes that followed
 * there, without a gap or a repeat. Only a resync may lead from one store to a restored one.
 */
final class WatchedHistory implements WatchListener {
  private record Delivered(long revision, Epoch.KeyChange change) {}

  /** The first changes are known to be those of this store, up to this revision. */
  private record Checked(Epoch epoch, long revision, int changes) {}

  private final RunContext run;
  private final String name;
  private final String namespace; // of the changes; empty for none
  private final long start;
  private final List<KeyValue> contents = new ArrayList<>();
  private final List<Delivered> changes = new ArrayList<>();
  private long base = -1; // the revision of the contents; -1 while they are not complete
  private boolean hasContents = true;
  private @Nullable Checked checked;
  private long progress; // no change up to this revision may follow

  WatchedHistory(RunContext run, String name) {
    this(run, name, "");
  }

  WatchedHistory(RunContext run, String name, String namespace) {
    this.namespace = namespace;
    this.run = run;
    this.name = name;
    this.start = run.loop.now();
  }

  /** Notes that the application knows the contents at a revision. */
  void startAfter(long revision) {
    base = revision;
    contents.addAll(run.history.current().range(SeededWorkload.DATA, revision));
  }

  /** Notes that the application wants only the changes after a revision. */
  void startWithoutContents(long revision) {
    base = revision;
    progress = revision;
    hasContents = false;
  }

  @Override
  public void onBatch(WatchBatch batch) {
    run.loop.note(name, "sees", batch.events());
    for (WatchEvent event : batch.events()) {
      run.reach("watch " + event.getClass().getSimpleName());
      if (event instanceof WatchEvent.Resynced page) {
        resynced(page);
      } else if (event instanceof WatchEvent.Change change) {
        Optional<KeyValue> kv =
            change instanceof WatchEvent.Put put
                ? Optional.of(Tenants.asStored(namespace, put.kv()))
                : Optional.empty();
        changes.add(
            new Delivered(
                change.revision().value(),
                new Epoch.KeyChange(namespace + change.key().utf8(), kv)));
        progress = change.revision().value(); // a batch has whole revisions
      } else {
        progress = Math.max(progress, event.revision().value());
      }
      run.check(base >= 0 || !(event instanceof WatchEvent.Change), "a change before the contents");
    }
    checkDelivered();
  }

  private void resynced(WatchEvent.Resynced page) {
    if (page.isFirst()) {
      checkDelivered();
      contents.clear();
      changes.clear();
      checked = null;
    }
    contents.addAll(page.kvs());
    base = page.isLast() ? page.revision().value() : -1;
    progress = base;
  }

  private void checkDelivered() {
    if (base < 0 || (checked != null && continues(checked, progress))) {
      return;
    }
    boolean isTrue =
        run.history.since(start).stream().anyMatch(epoch -> isHistoryOf(epoch, progress));
    run.check(
        isTrue,
        "a watch of %s has a gap or a repeat between revisions %s and %s: %s",
        name,
        base,
        progress,
        changes);
  }

  private boolean isHistoryOf(Epoch epoch, long end) {
    return (!hasContents || contents.equals(epoch.range(SeededWorkload.DATA, base)))
        && continues(new Checked(epoch, base, 0), end);
  }

  /** Returns whether the unchecked changes are those of the same store up to {@code end}. */
  private boolean continues(Checked from, long end) {
    List<Delivered> expected = new ArrayList<>();
    for (Epoch.Entry entry : from.epoch().between(from.revision(), end)) {
      for (Epoch.KeyChange change : entry.changes()) {
        if (change.key().startsWith(SeededWorkload.DATA)) {
          expected.add(new Delivered(entry.revision(), change));
        }
      }
    }
    boolean isEqual = changes.subList(from.changes(), changes.size()).equals(expected);
    if (isEqual) {
      checked =
          new Checked(
              from.epoch(), Math.max(base, Math.min(end, from.epoch().revision())), changes.size());
    }
    return isEqual;
  }

  /** Returns the oldest revision of the present store whose changes have not arrived yet. */
  Optional<Epoch.Entry> firstMissing() {
    return firstAfter(run, progress);
  }

  static Optional<Epoch.Entry> firstAfter(RunContext run, long revision) {
    return run.history.current().between(revision, Long.MAX_VALUE).stream()
        .filter(
            entry ->
                entry.changes().stream()
                    .anyMatch(change -> change.key().startsWith(SeededWorkload.DATA)))
        .findFirst();
  }

  boolean isUpToDate() {
    return base >= 0 && isHistoryOf(run.history.current(), Long.MAX_VALUE);
  }

  @Override
  public void onEnd(WatchEnd end) {
    run.check(end instanceof WatchEnd.ConnectionClosed, "a watch of %s has ended: %s", name, end);
  }

  @Override
  public void onError(Throwable thrown) {
    run.loop.fail(thrown);
  }
}
