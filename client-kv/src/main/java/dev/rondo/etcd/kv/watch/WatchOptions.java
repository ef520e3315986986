package dev.rondo.etcd.kv.watch;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.internal.Internal;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The options of a watch. By default, a watch delivers all changes that are made after it was
 * created. You set the options in a lambda:
 *
 * <pre>{@code
 * try (Watch watch =
 *     kv.watch(
 *         KeyRange.prefix("orders/"),
 *         options -> options.prevKv().resyncWhenCompacted(),
 *         batch -> batch.forEachEvent(event -> System.out.println(event.revision())))) {
 *   serve();
 * }
 * }</pre>
 *
 * <p>The options object is mutable and not thread-safe. Do not use it after the lambda has
 * returned.
 */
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
   * Creates the default options, and applies the given lambda to them.
   *
   * @throws IllegalArgumentException if both {@code noPuts} and {@code noDeletes} are set
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public static WatchOptions of(Consumer<WatchOptions> options) {
    WatchOptions chosen = new WatchOptions();
    options.accept(chosen);
    if (!chosen.hasPuts && !chosen.hasDeletes) {
      throw new IllegalArgumentException(
          "a watch must deliver writes or deletions, but noPuts and noDeletes were both called;"
              + " remove one of the two calls");
    }
    return chosen;
  }

  /**
   * Starts the watch at the given revision, which may be in the past. The changes of that revision
   * itself are included.
   *
   * @param revision the first revision to deliver, or {@link Revision#NONE} (the default) for all
   *     changes that are made after the watch was created
   */
  public WatchOptions startRevision(Revision revision) {
    this.startRevision = Objects.requireNonNull(revision, "revision");
    return this;
  }

  /**
   * Delivers the current contents of the range first, as {@link WatchEvent.Resynced} pages, and
   * then all later changes. This option implies {@link #resyncWhenCompacted()}.
   *
   * <p>If the watch has a listener, the call that starts the watch completes only after the
   * listener has processed all pages. The time that this takes counts towards the timeout of that
   * call, which starts again with each full page of 400 keys.
   */
  public WatchOptions currentFirst() {
    return currentFirst(true);
  }

  /** Turns {@link #currentFirst()} on or off. */
  public WatchOptions currentFirst(boolean isSet) {
    this.isCurrentFirst = isSet;
    return this;
  }

  /** Includes the previous key-value pair in each change; see {@link WatchEvent.Change#prevKv}. */
  public WatchOptions prevKv() {
    return prevKv(true);
  }

  /** Turns {@link #prevKv()} on or off. */
  public WatchOptions prevKv(boolean isSet) {
    this.isPrevKv = isSet;
    return this;
  }

  /** Leaves out {@link WatchEvent.Put} events. Cannot be combined with {@link #noDeletes()}. */
  public WatchOptions noPuts() {
    return noPuts(true);
  }

  /** Turns {@link #noPuts()} on or off. */
  public WatchOptions noPuts(boolean isSet) {
    this.hasPuts = !isSet;
    return this;
  }

  /** Leaves out {@link WatchEvent.Delete} events. Cannot be combined with {@link #noPuts()}. */
  public WatchOptions noDeletes() {
    return noDeletes(true);
  }

  /** Turns {@link #noDeletes()} on or off. */
  public WatchOptions noDeletes(boolean isSet) {
    this.hasDeletes = !isSet;
    return this;
  }

  /**
   * Delivers a {@link WatchEvent.Progress} event whenever etcd confirms that the watch has received
   * all changes up to some revision. The client asks for this confirmation about once a minute.
   * etcd also sends it by itself, every ten minutes by default.
   */
  public WatchOptions progressNotify() {
    return progressNotify(true);
  }

  /** Turns {@link #progressNotify()} on or off. */
  public WatchOptions progressNotify(boolean isSet) {
    this.isProgressNotify = isSet;
    return this;
  }

  /**
   * Sets the maximum number of events in the watch's buffer, which holds the events that the client
   * has received but the application has not consumed yet.
   *
   * <p>When the buffer is full, the client stops receiving changes for this watch. It fetches them
   * from etcd's history once the application has consumed half of the buffer. The watch misses
   * changes only if etcd compacts them in the meantime. A revision is never split, so a single
   * revision may exceed this limit.
   *
   * @param events the maximum number of events, at least 1; the default is 10,000
   */
  public WatchOptions bufferEvents(int events) {
    if (events < 1) {
      throw new IllegalArgumentException("bufferEvents must be at least 1, but was " + events);
    }
    this.bufferEvents = events;
    return this;
  }

  /**
   * Sets the maximum total size of the events that the client has received but the application has
   * not consumed yet. The size includes keys, values and previous values. A revision is never
   * split, so a single revision may exceed this limit. See {@link #bufferEvents(int)} for what
   * happens when the buffer is full.
   *
   * @param bytes the maximum size in bytes, at least 1; the default is 16 MiB
   */
  public WatchOptions bufferBytes(long bytes) {
    if (bytes < 1) {
      throw new IllegalArgumentException("bufferBytes must be at least 1, but was " + bytes);
    }
    this.bufferBytes = bytes;
    return this;
  }

  /**
   * Keeps the watch running if etcd has compacted the revisions that it needs, or has been restored
   * from a backup. In place of the missed changes, the watch then delivers the current contents of
   * the range as {@link WatchEvent.Resynced} pages. {@link #noPuts()} and {@link #noDeletes()} do
   * not apply to these pages.
   *
   * <p>Without this option, the watch ends with {@link WatchEnd.Compacted} or {@link
   * WatchEnd.StoreReplaced}.
   */
  public WatchOptions resyncWhenCompacted() {
    return resyncWhenCompacted(true);
  }

  /** Turns {@link #resyncWhenCompacted()} on or off. */
  public WatchOptions resyncWhenCompacted(boolean isSet) {
    this.resyncsWhenCompacted = isSet;
    return this;
  }

  /**
   * Returns the first revision to deliver, or {@link Revision#NONE} if the watch starts with the
   * next change.
   */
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

  /**
   * Returns whether the watch reads its range again when it has missed changes. This is true if
   * {@link #resyncWhenCompacted()} or {@link #currentFirst()} is set.
   */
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
