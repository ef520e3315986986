package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.internal.CompletionExceptions;
import dev.rondo.etcd.coordination.recheck.QueueRecheck;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.watch.WatchEvent;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One wait of a contender that has no mirror. It ends when the contender's turn may have come, or
 * its own key may be gone. Confined to the task loop ({@link Recipes#tasks}).
 *
 * <p>With a single permit, the contender watches only the key directly ahead of its own, so that a
 * release wakes up one contender instead of all of them. A watch can lose events, so the contender
 * also reads the queue from time to time ({@link QueueRecheck}).
 */
final class OlderKeysWait {
  private final QueueKey own;
  private final PlaceReader places;
  private final Runnable onEnd;
  private final KeyWatches watches = new KeyWatches();
  private final Set<Bytes> awaited = new LinkedHashSet<>(); // oldest first
  private final QueueRecheck recheck;
  private final ContenderCalls rereads;
  private QueuePlace place;
  private boolean isStopped;

  /**
   * Creates a wait that has not started yet.
   *
   * @param onEnd has to {@link #stop} this wait, and read the queue
   */
  OlderKeysWait(
      Recipes recipes, QueueKey own, PlaceReader places, QueuePlace place, Runnable onEnd) {
    this.own = own;
    this.places = places;
    this.place = place;
    this.onEnd = onEnd;
    this.recheck = new QueueRecheck(recipes.scheduler(), recipes.tasks(), this::readAgain);
    this.rereads = new ContenderCalls(recipes::backgroundWithLongTimeout, () -> isStopped);
  }

  /** Starts the wait. {@code kv} creates the watches. */
  void start(AsyncKvClient kv) {
    List<Bytes> older = place.older().stream().map(KeyValue::key).toList();
    Bytes newest = older.get(older.size() - 1);
    int permits = own.role().permits();
    awaited.addAll(permits == 1 ? List.of(newest) : older);
    recheck.start(place.position());
    watch(
        kv,
        permits == 1 ? KeyRange.key(newest) : own.role().rivals(),
        deleted -> awaited.remove(deleted) && awaited.size() < permits);
    watch(kv, KeyRange.key(own.key()), deleted -> true);
  }

  /** Ends the wait when a key in {@code range} is deleted for which {@code isEnough} is true. */
  private void watch(AsyncKvClient kv, KeyRange range, Predicate<Bytes> isEnough) {
    if (!isStopped) { // the first watch may have failed at once
      watches.add(
          kv,
          range,
          options -> options.startRevision(place.revision().next()).noPuts(),
          event -> event instanceof WatchEvent.Delete deleted && isEnough.test(deleted.key()),
          cause -> onEnd.run());
    }
  }

  /**
   * Reads the queue while the watches stay open. A read that fails does not end the wait, because a
   * contender outlasts an outage for as long as its session does.
   */
  private void readAgain() {
    var unused =
        places
            .with(rereads)
            .read()
            .whenComplete(
                (now, failure) -> {
                  if (isStopped) {
                    return;
                  }
                  if (failure == null ? !hasAllAwaited(now) : isOwnKeyGone(failure)) {
                    onEnd.run();
                  } else {
                    place = failure == null ? now : place;
                    recheck.start(place.position());
                  }
                });
  }

  private boolean hasAllAwaited(QueuePlace now) {
    return now.older().stream().map(KeyValue::key).collect(Collectors.toSet()).containsAll(awaited);
  }

  private static boolean isOwnKeyGone(Throwable failure) {
    return CompletionExceptions.unwrapped(failure) instanceof EtcdException known
        && known.code() == Code.LEASE_NOT_FOUND;
  }

  /** Returns the oldest key that this wait is or was waiting for. */
  Optional<Bytes> awaitedKey() {
    return awaited.stream().findFirst();
  }

  /** Leaves a read in flight alone, because cancelling a transaction crashes some etcd versions. */
  void stop() {
    isStopped = true;
    recheck.stop();
    watches.close();
  }
}
