package dev.rondo.etcd.companion.storage;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.wire.KeyValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All keys with all their revisions since the last compaction.
 *
 * <p>One thread writes: it begins a transaction, changes keys and commits, which publishes one new
 * revision. Any number of threads read, without locks and without blocking the writer. Each read
 * sees exactly one revision, regardless of concurrent writes, compactions and loads.
 *
 * <p>{@link Contents} holds the data, and a {@link StoreView} reads it.
 */
public final class Store {
  /** The revision of the first write. An empty store has the revision before it. */
  static final long FIRST_REVISION = 2;

  private static final long NEVER_COMPACTED = -1;

  private final Executor background;
  private volatile Contents contents = new Contents(NEVER_COMPACTED, FIRST_REVISION - 1);
  private volatile Consumer<Commit> listener = commit -> {};
  private final List<Runnable> loadListeners = new CopyOnWriteArrayList<>();

  /**
   * Creates an empty store.
   *
   * @param background computes hashes for compactions and sweeps compacted revisions, which takes
   *     about a second per million keys. One thread is enough. The caller shuts it down. After
   *     that, it should drop tasks silently, because the last reader of a compacted revision
   *     submits the sweep
   */
  public Store(Executor background) {
    this.background = background;
  }

  /** Returns the newest published revision; 1 if nothing was ever written. */
  public long revision() {
    return contents.revision();
  }

  /**
   * Returns the oldest revision that can be read (the floor), or -1 before the first compaction, as
   * in etcd.
   */
  public long compactRevision() {
    return contents.floor().revision();
  }

  /**
   * Reads keys in ascending order as they were at a revision; 0 or less means the newest.
   *
   * <p>The result is consistent even if the revision is compacted during the read.
   *
   * @param limit the maximum number of keys, 0 for all; {@link Page#count()} ignores it
   * @throws dev.rondo.etcd.companion.error.EtcdErrorException COMPACTED or FUTURE_REVISION
   */
  public Page range(Interval keys, long revision, long limit) {
    try (var view = StoreView.of(contents)) {
      return view.range(keys, revision, limit);
    }
  }

  /**
   * Counts keys as they were at a revision. The page has no key-values.
   *
   * @throws dev.rondo.etcd.companion.error.EtcdErrorException COMPACTED or FUTURE_REVISION
   */
  public Page count(Interval keys, long revision) {
    try (var view = StoreView.of(contents)) {
      return view.count(keys, revision);
    }
  }

  /**
   * Reads the changes from a revision on, inclusive, oldest first and whole revisions only. Stops
   * at the newest revision, or once it has {@code maxChanges} changes.
   *
   * <p>{@code from} may be the floor itself, whose changes are still available.
   *
   * @throws dev.rondo.etcd.companion.error.EtcdErrorException COMPACTED if {@code from} is below
   *     the floor
   */
  public CommitRange history(long from, int maxChanges) {
    try (var view = StoreView.of(contents)) {
      return view.history(from, maxChanges);
    }
  }

  /**
   * Returns the hash of everything that is stored up to a revision; 0 means the newest.
   *
   * <p>As in etcd, the revisions of recent compactions have a hash that was computed just before
   * the compaction, and which is returned regardless of the current floor. Computing a hash takes
   * about a second per million keys.
   *
   * @throws dev.rondo.etcd.companion.error.EtcdErrorException COMPACTED or FUTURE_REVISION
   */
  public Hash hash(long revision) {
    var now = contents;
    var taken = now.hashes().at(revision);
    if (taken != null) {
      return taken;
    }
    try (var view = StoreView.of(now)) {
      return KeyValueHasher.at(view, revision);
    }
  }

  /**
   * Returns the approximate peak memory use in bytes since the last {@link #defragment}: etcd's
   * file does not shrink either.
   */
  public long size() {
    return contents.footprint().peak();
  }

  /** Returns the approximate memory use of the stored versions in bytes. */
  public long sizeInUse() {
    return contents.footprint().inUse();
  }

  /** Reduces {@link #size} to the current memory use. */
  public void defragment() {
    contents.footprint().shrink();
  }

  /**
   * Begins a transaction, which creates at most one revision. Must be called by the writing thread,
   * which ends the transaction before it begins another, compacts, saves or loads.
   */
  public Transaction begin() {
    return new WriteTransaction(contents, listener);
  }

  /**
   * Raises the floor immediately. Versions that are no longer needed are swept in the background,
   * after the reads that have already begun. Must be called by the writing thread.
   *
   * @throws dev.rondo.etcd.companion.error.EtcdErrorException COMPACTED or FUTURE_REVISION
   */
  public void compact(long revision) {
    contents.compact(revision, background);
  }

  /** Returns a future that completes when the sweep of the last compaction is done. */
  public CompletableFuture<Void> swept() {
    return contents.floor().swept();
  }

  /**
   * Sets the listener that the writing thread notifies of each commit, right after its publication.
   * Must be called before the first write.
   */
  public void onCommit(Consumer<Commit> listener) {
    this.listener = listener;
  }

  /** Adds a listener that the writing thread notifies after each {@link #load}. */
  public void onLoad(Runnable listener) {
    loadListeners.add(listener);
  }

  /**
   * Captures the current state, which is cheap. Any thread can then write it to a stream while the
   * store changes. Must be called by the writing thread.
   */
  public Saver save() {
    return new ViewSaver(StoreView.of(contents));
  }

  /**
   * Replaces the contents by a saved state. Readers see either the old or the new contents. The
   * commit listener is not notified. Reads exactly the bytes of the saved state, in small pieces,
   * so the stream should be buffered. Must be called by the writing thread.
   *
   * @throws IOException if the stream fails or is damaged; the store is then unchanged
   */
  public void load(InputStream from) throws IOException {
    contents = SnapshotFormat.read(from);
    loadListeners.forEach(Runnable::run);
  }

  /**
   * The result of a range read.
   *
   * @param keyValues the key-values in key order, up to the limit
   * @param count the number of all keys in the range, regardless of the limit
   * @param revision the newest revision at the time of the read
   */
  public record Page(List<KeyValue> keyValues, long count, long revision) {}

  /** A published revision with its changes, in the order in which they were made. */
  public record Commit(long revision, List<Change> changes) {}

  /** All changes up to and including the revision {@code through}. */
  public record CommitRange(List<Commit> commits, long through) {}

  /**
   * The hash of everything that is stored up to {@code revision}. It is equal on all members, and
   * equal to etcd's for the same history. Only hashes with the same two revisions can be compared.
   */
  public record Hash(int hash, long revision, long compactRevision) {}

  /** A captured state. None of its versions are swept until it is written or closed. */
  public interface Saver extends AutoCloseable {
    /** Writes the state and closes this saver, but not the stream. Can be called only once. */
    void writeTo(OutputStream to) throws IOException;

    /** Releases the state. Calling it again has no effect. */
    @Override
    default void close() {}
  }

  /** A transaction in progress. It sees its own changes; readers see them after {@link #commit}. */
  public interface Transaction extends AutoCloseable {
    /**
     * Like {@link Store#range}. After a change, the newest revision is that of this transaction.
     */
    Page range(Interval keys, long revision, long limit);

    /** Like {@link Store#count}. */
    Page count(Interval keys, long revision);

    /** Returns the current key-value, or null if the key does not exist. */
    @Nullable KeyValue get(ByteString key);

    /** Stores a value and returns the new key-value. */
    KeyValue put(ByteString key, ByteString value, long lease);

    /** Deletes keys and returns their last key-values, in key order. */
    List<KeyValue> delete(Interval keys);

    /** Returns whether the transaction has changed anything. */
    boolean isChanged();

    /**
     * Publishes the changes, if any, as a new revision. Returns the store's revision afterwards.
     */
    long commit();

    /** Rolls back the transaction unless it was committed. */
    @Override
    void close();
  }
}
