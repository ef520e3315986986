package dev.rondo.etcd.simulation.member;

import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.companion.storage.Change;
import dev.rondo.etcd.companion.storage.Store;
import dev.rondo.etcd.simulation.loop.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** All that the cluster has committed, with the times, whatever was compacted or restored since. */
public final class StoreHistory {
  private final EventLoop loop;
  private final List<Epoch> epochs = new ArrayList<>();
  private final List<Consumer<Epoch.Entry>> listeners = new ArrayList<>();

  StoreHistory(EventLoop loop) {
    this.loop = loop;
    epochs.add(new Epoch());
  }

  /** Returns the history that leads to the present store. */
  public Epoch current() {
    return epochs.get(epochs.size() - 1);
  }

  /** Returns the histories of all stores that have served since this time, the oldest first. */
  public List<Epoch> since(long nanos) {
    return epochs.stream().filter(epoch -> epoch.end() >= nanos).toList();
  }

  /** Returns whether the cluster was restored from a backup since this time. */
  public boolean wasRestoredSince(long nanos) {
    return since(nanos).size() > 1;
  }

  /** Calls {@code listener} with each new revision, before any member has applied it. */
  public void onCommit(Consumer<Epoch.Entry> listener) {
    listeners.add(listener);
  }

  void committed(Store.Commit commit) {
    List<Epoch.KeyChange> changes = new ArrayList<>();
    for (Change change : commit.changes()) {
      KeyValue kv = Wire.keyValue(change.keyValue());
      changes.add(
          new Epoch.KeyChange(
              kv.key().utf8(), change.isDelete() ? Optional.empty() : Optional.of(kv)));
    }
    Epoch.Entry entry = new Epoch.Entry(commit.revision(), loop.now(), changes);
    loop.note("store: revision", entry.revision(), changes);
    current().add(entry);
    listeners.forEach(listener -> listener.accept(entry));
  }

  void restored(long revision) {
    epochs.add(current().restore(revision, loop.now()));
  }
}
