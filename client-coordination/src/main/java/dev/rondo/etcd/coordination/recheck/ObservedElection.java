package dev.rondo.etcd.coordination.recheck;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.GetOptions;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.kv.watch.stream.WatchHandle;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Derives the leader of an election from a watch of the candidates' keys. The watch may lose
 * events, so this class also reads the leader as often as the first waiter would ({@link
 * QueueRecheck}). If the watch does not arrive at that leader, the watch reads its range again.
 *
 * <p>Confined to the serial executor that is passed to the constructor.
 */
public final class ObservedElection {
  /** The differences between Rondo's own elections and those of the jetcd bridge. */
  public interface Candidates {
    /** Returns whether a key under the election's name is a candidate's key. */
    boolean include(KeyValue key);

    /** Reads the oldest candidate's key. Its value may be missing. */
    CompletableFuture<Head> readOldest();

    /** Returns whether {@link #readOldest} has to read past many other keys. */
    default boolean areHardToFind() {
      return false;
    }
  }

  /** The leader, if there was one at {@code revision}. */
  public record Head(Optional<KeyValue> leader, Revision revision) {}

  /** How far the watch may be behind a read without any progress. */
  private static final Duration EVENT_DELAY = Duration.ofMillis(1500);

  private final Scheduler scheduler;
  private final Executor executor;
  private final AsyncKvClient kv;
  private final Candidates candidates;
  private final QueueRecheck recheck;
  private final Map<Bytes, KeyValue> queue = new LinkedHashMap<>();
  private Optional<KeyValue> leader = Optional.empty();
  private Revision revision = Revision.NONE; // of the latest event
  private Optional<KeyValue> lastRead = Optional.empty(); // the leader, as etcd last returned it

  /**
   * The mod revisions of the leaders since the latest read began. Null unless that read is in
   * flight, or the watch is still catching up with it.
   */
  private @Nullable Set<Revision> seen;

  private @Nullable Watch watch;

  /**
   * Creates an election without candidates.
   *
   * @param kv for the reads, which may complete on any thread
   */
  public ObservedElection(
      Scheduler scheduler, Executor executor, AsyncKvClient kv, Candidates candidates) {
    this.scheduler = scheduler;
    this.executor = executor;
    this.kv = kv;
    this.candidates = candidates;
    this.recheck = new QueueRecheck(scheduler, executor, this::read);
  }

  /** Adds the keys that existed before the watch's first event, and returns the leader. */
  public Optional<KeyValue> load(List<KeyValue> keys) {
    keys.forEach(this::put);
    leader = oldest();
    lastRead = leader;
    return leader;
  }

  /** Applies a batch, and passes each new leader and each new value to {@code onChange}. */
  public void apply(WatchBatch batch, BiConsumer<Optional<KeyValue>, Revision> onChange) {
    List<WatchEvent> events = batch.events();
    for (int next = 1; next <= events.size(); next++) {
      WatchEvent event = events.get(next - 1);
      if (apply(event)
          && (next == events.size() || !events.get(next).revision().equals(event.revision()))) {
        revision = event.revision();
        Optional<KeyValue> before = leader;
        leader = oldest();
        if (seen != null) {
          seen.add(modRevision(leader));
        }
        if (!leader.equals(before)) {
          onChange.accept(leader, revision);
        }
      }
    }
  }

  /** Applies an event. Returns whether it was a change, or the last page of a resync. */
  private boolean apply(WatchEvent event) {
    if (event instanceof WatchEvent.Resynced page) {
      if (page.isFirst()) {
        queue.clear();
        lastRead = Optional.empty(); // a restore may have brought older keys back
      }
      page.kvs().forEach(this::put);
      return page.isLast();
    }
    if (event instanceof WatchEvent.Put put) {
      put(put.kv());
    } else if (event instanceof WatchEvent.Delete delete) {
      queue.remove(delete.key());
    }
    return event instanceof WatchEvent.Change;
  }

  private void put(KeyValue key) {
    if (candidates.include(key)) {
      queue.put(key.key(), key);
    } else {
      queue.remove(key.key()); // a put may have detached the key from its lease
    }
  }

  private Optional<KeyValue> oldest() {
    return queue.values().stream().min(Comparator.comparing(KeyValue::createRevision));
  }

  private static Revision modRevision(Optional<KeyValue> key) {
    return key.map(KeyValue::modRevision).orElse(Revision.NONE);
  }

  /** Starts to check the watch that feeds {@link #apply}, until that watch is closed or ends. */
  public void check(Watch created) {
    watch = created;
    readLater();
  }

  /** Drops the timer of the next read, once the watch is over. Thread-safe. */
  public void stop() {
    recheck.stop();
  }

  private void readLater() {
    if (isWatching()) {
      boolean isCostly = lastRead.isEmpty() && leader.isEmpty() && candidates.areHardToFind();
      recheck.start(isCostly ? QueueRecheck.FAR : QueueRecheck.FIRST);
    }
  }

  private boolean isWatching() {
    return watch != null && watch.state() != WatchState.CLOSED && watch.end().isEmpty();
  }

  private void read() {
    if (seen != null || !isWatching()) {
      readLater(); // a watch that is still catching up with the previous read needs no new one
      return;
    }
    seen = new HashSet<>(Set.of(modRevision(leader)));
    var unused =
        lastRead
            .map(this::readAgain)
            .orElseGet(candidates::readOldest)
            .whenCompleteAsync(
                (head, failure) -> {
                  if (failure == null) {
                    lastRead = head.leader();
                    awaitEventsUpTo(head, null);
                  } else {
                    seen = null;
                  }
                  readLater();
                },
                executor);
  }

  /**
   * No candidate can get ahead of a leader, so it is usually enough to find the leader's key as it
   * was at the last read, or as the watch has reported it since.
   */
  private CompletableFuture<Head> readAgain(KeyValue known) {
    KeyValue expected =
        leader.filter(now -> now.createRevision().equals(known.createRevision())).orElse(known);
    return kv.get(KeyRange.key(expected.key()), GetOptions::keysOnly)
        .thenCompose(
            found ->
                modRevision(found.kvs().stream().findAny()).equals(expected.modRevision())
                    ? completedFuture(new Head(Optional.of(expected), found.header().revision()))
                    : candidates.readOldest());
  }

  /**
   * Waits while the watch is catching up with a read, for example because its listener is slow. A
   * watch that loses nothing passes through the leader that was read.
   *
   * @param before the watch's revision at the previous call for this read, or null
   */
  private void awaitEventsUpTo(Head read, @Nullable Revision before) {
    Revision now = revision;
    if (seen == null || seen.contains(modRevision(read.leader())) || !isWatching()) {
      seen = null;
    } else if (now.compareTo(read.revision()) < 0 && !now.equals(before)) {
      var unused =
          scheduler.after(EVENT_DELAY.toNanos(), executor, () -> awaitEventsUpTo(read, now));
    } else {
      if (watch instanceof WatchHandle handle && handle.state() != WatchState.RESYNCING) {
        handle.restart();
      }
      seen = null;
    }
  }
}
