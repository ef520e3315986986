package dev.rondo.etcd.kv.watch;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.internal.Internal;
import java.util.Objects;
import java.util.function.Consumer;

/** Options of a watch. By default, it delivers all changes from now on. */
public final class WatchOptions {
  private Revision startRevision = Revision.NONE;
  private boolean isCurrentFirst;
  private boolean isPrevKv;
  private boolean hasPuts = true;
  private boolean hasDeletes = true;
  private boolean isProgressNotify;
  private int bufferEvents = 10_000;
  private long bufferBytes = 16L << 20;
  private boolean resyncsWhenCompacted;

  private WatchOptions() {}

  /**
   * Returns the options that {@code options} sets.
   *
   * @throws IllegalArgumentException if writes and deletions are both filtered out
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public static WatchOptions of(Consumer<WatchOptions> options) {
    WatchOptions chosen = new WatchOptions();
    options.accept(chosen);
    if (!chosen.hasPuts && !chosen.hasDeletes) {
      throw new IllegalArgumentException(
          "a watch must deliver writes or deletions, but noPuts and noDeletes were both called");
    }
    return chosen;
  }

  /**
   * Delivers the changes from this revision on, including past ones.
   *
   * @param revision {@link Revision#NONE}, the default, for all changes after the watch was created
   */
  public WatchOptions startRevision(Revision revision) {
    this.startRevision = Objects.requireNonNull(revision, "revision");
    return this;
  }

  /**
   * Delivers the current contents of the range first, as {@link WatchEvent.Resynced}, and then all
   * later changes. Includes {@link #resyncWhenCompacted()}. With a listener, the watch is created
   * when the listener has received the contents, which counts towards the timeout of the call.
   */
  public WatchOptions currentFirst() {
    return currentFirst(true);
  }

  /** Sets or unsets {@link #currentFirst()}. */
  public WatchOptions currentFirst(boolean isSet) {
    this.isCurrentFirst = isSet;
    return this;
  }

  /** Adds the previous key-value pair to each change. */
  public WatchOptions prevKv() {
    return prevKv(true);
  }

  /** Sets or unsets {@link #prevKv()}. */
  public WatchOptions prevKv(boolean isSet) {
    this.isPrevKv = isSet;
    return this;
  }

  /** Filters out writes. */
  public WatchOptions noPuts() {
    return noPuts(true);
  }

  /** Sets or unsets {@link #noPuts()}. */
  public WatchOptions noPuts(boolean isSet) {
    this.hasPuts = !isSet;
    return this;
  }

  /** Filters out deletions. */
  public WatchOptions noDeletes() {
    return noDeletes(true);
  }

  /** Sets or unsets {@link #noDeletes()}. */
  public WatchOptions noDeletes(boolean isSet) {
    this.hasDeletes = !isSet;
    return this;
  }

  /**
   * Delivers a {@link WatchEvent.Progress} when there were no changes up to some revision. The
   * client requests progress about once a minute, and by default etcd sends it every ten minutes.
   */
  public WatchOptions progressNotify() {
    return progressNotify(true);
  }

  /** Sets or unsets {@link #progressNotify()}. */
  public WatchOptions progressNotify(boolean isSet) {
    this.isProgressNotify = isSet;
    return this;
  }

  /**
   * Sets the maximum number of events that were received but not consumed yet. When the buffer is
   * full, later changes stay on the server until half of it was consumed. The watch misses changes
   * only if they are compacted in the meantime. A single revision with more events is buffered as a
   * whole.
   *
   * @param events at least 1; 10,000 by default
   */
  public WatchOptions bufferEvents(int events) {
    if (events < 1) {
      throw new IllegalArgumentException("bufferEvents must be at least 1, was " + events);
    }
    this.bufferEvents = events;
    return this;
  }

  /**
   * Sets the maximum size of the events that were received but not consumed yet: their keys, values
   * and previous values. A single revision that is larger is buffered as a whole. See {@link
   * #bufferEvents(int)} for what happens when the buffer is full.
   *
   * @param bytes at least 1; 16 MiB by default
   */
  public WatchOptions bufferBytes(long bytes) {
    if (bytes < 1) {
      throw new IllegalArgumentException("bufferBytes must be at least 1, was " + bytes);
    }
    this.bufferBytes = bytes;
    return this;
  }

  /**
   * Continues after the next changes were compacted, or after etcd was restored from a backup: in
   * place of the missed changes, the watch delivers the current contents of the range as {@link
   * WatchEvent.Resynced}. Filters do not apply to them. By default the watch ends with {@link
   * WatchEnd.Compacted} or {@link WatchEnd.StoreReplaced}.
   */
  public WatchOptions resyncWhenCompacted() {
    return resyncWhenCompacted(true);
  }

  /** Sets or unsets {@link #resyncWhenCompacted()}. */
  public WatchOptions resyncWhenCompacted(boolean isSet) {
    this.resyncsWhenCompacted = isSet;
    return this;
  }

  /** Returns the first revision to deliver; {@link Revision#NONE} for changes from now on. */
  public Revision startRevision() {
    return startRevision;
  }

  /** Returns whether the watch begins with the current contents of the range. */
  public boolean isCurrentFirst() {
    return isCurrentFirst;
  }

  /** Returns whether events contain the previous key-value pair. */
  public boolean isPrevKv() {
    return isPrevKv;
  }

  /** Returns whether writes are delivered. */
  public boolean hasPuts() {
    return hasPuts;
  }

  /** Returns whether deletions are delivered. */
  public boolean hasDeletes() {
    return hasDeletes;
  }

  /** Returns whether progress notifications are delivered. */
  public boolean isProgressNotify() {
    return isProgressNotify;
  }

  /** Returns the maximum number of buffered events. */
  public int bufferEvents() {
    return bufferEvents;
  }

  /** Returns the maximum size of the buffered events, in bytes. */
  public long bufferBytes() {
    return bufferBytes;
  }

  /** Returns whether the watch reads the range again after changes it missed. */
  public boolean resyncsWhenCompacted() {
    return resyncsWhenCompacted || isCurrentFirst;
  }

  @Override
  public String toString() {
    return ("WatchOptions[startRevision=%s, currentFirst=%s, resyncWhenCompacted=%s, prevKv=%s,"
            + " noPuts=%s, noDeletes=%s, progressNotify=%s, bufferEvents=%s, bufferBytes=%s]")
        .formatted(
            startRevision,
            isCurrentFirst,
            resyncsWhenCompacted(),
            isPrevKv,
            !hasPuts,
            !hasDeletes,
            isProgressNotify,
            bufferEvents,
            bufferBytes);
  }
}
