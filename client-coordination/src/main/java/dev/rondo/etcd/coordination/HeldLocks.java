package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.TaskMonitor;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locks, permits and leaderships that are held through one connection, and the attempts to
 * acquire more. The connection closes this object before it closes the leases. Thread-safe.
 */
final class HeldLocks implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HeldLocks.class);

  /** Limits the length of the warning. */
  private static final int MAX_NAMES = 10;

  /**
   * Neither a holder's {@code System.exit} nor its lease's expiry sends a signal, so waits poll.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

  /**
   * A lock.
   *
   * @param thread the thread whose blocking call has acquired the lock; null if there is none
   */
  private record Entry(
      String kind, KeyRange keys, BooleanSupplier isHeld, @Nullable Thread thread) {
    /** Returns whether the holder cannot continue before the current thread has shut down. */
    boolean isBlockedByShutdown() {
      return thread != null
          && (thread.equals(Thread.currentThread()) || TaskMonitor.hasCalledExit(thread));
    }
  }

  private record Attempt(CompletableFuture<?> outcome, CompletableFuture<?> left) {}

  private final Map<Object, Entry> locks = new ConcurrentHashMap<>();

  /** An index, because every acquisition that times out looks for the locks in its queue. */
  private final Map<KeyRange, Set<Object>> byQueue = new ConcurrentHashMap<>();

  private final Set<Attempt> attempts = new LinkedHashSet<>(); // guarded by this

  private volatile boolean isDraining;

  /**
   * Registers an attempt to acquire a lock, or fails the attempt if draining has begun. An attempt
   * must {@link #add} its lock before it completes {@code outcome}, so that {@link #drain} either
   * fails the attempt or sees the lock.
   *
   * @param left completes once the attempt has succeeded, or has tried to remove its key
   * @return whether the attempt may start
   */
  boolean admit(CompletableFuture<?> outcome, CompletableFuture<?> left) {
    synchronized (this) {
      if (!isDraining) {
        var attempt = new Attempt(outcome, left);
        attempts.add(attempt);
        var unused = outcome.whenComplete((held, failure) -> forget(attempt));
        return true;
      }
    }
    reject(outcome);
    return false;
  }

  private synchronized void forget(Attempt attempt) {
    attempts.remove(attempt);
  }

  private static void reject(CompletableFuture<?> outcome) {
    outcome.completeExceptionally(
        EtcdException.of(
            Code.CLOSED,
            WriteOutcome.NOT_APPLIED,
            "lock",
            "the client was closed or is shutting down. Stop the work instead of trying again",
            null));
  }

  boolean isDraining() {
    return isDraining;
  }

  /**
   * Fails all running and future attempts, and then waits until no lock of any kind except {@code
   * ignored} is held. See {@code CoordinationClient.drainLocks}.
   */
  void drain(Scheduler scheduler, String ignored, Duration timeout) {
    long start = scheduler.nanoTime();
    for (Attempt attempt : startDraining()) {
      // The attempt also tracks its own clean-up, but may do so on its caller's thread, after this
      // thread has begun to close the connection.
      var unused = scheduler.closeWait().track(attempt.left());
      reject(attempt.outcome());
    }
    if (timeout.compareTo(Duration.ZERO) <= 0 || !isAnyAwaited(ignored)) {
      return;
    }
    log.info("waiting up to {} for the held locks to be released", DurationText.of(timeout));
    boolean isInterrupted = Thread.interrupted(); // an earlier interrupt does not end the wait
    try {
      while (isAnyAwaited(ignored) && scheduler.since(start).compareTo(timeout) < 0) {
        scheduler.sleep(Durations.min(CHECK_INTERVAL, timeout.minus(scheduler.since(start))));
      }
    } catch (InterruptedException e) {
      isInterrupted = true;
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized List<Attempt> startDraining() {
    isDraining = true;
    return List.copyOf(attempts);
  }

  private boolean isAnyAwaited(String ignored) {
    return held().anyMatch(lock -> !lock.kind().equals(ignored) && !lock.isBlockedByShutdown());
  }

  /**
   * Adds a lock.
   *
   * @param kind such as "read lock"
   * @param keys the range of the lock's queue, including the namespace
   */
  synchronized void add(Object lock, String kind, KeyRange keys, BooleanSupplier isHeld) {
    locks.put(lock, new Entry(kind, keys, isHeld, null));
    byQueue.computeIfAbsent(keys, absent -> ConcurrentHashMap.newKeySet()).add(lock);
  }

  /** Records that the current thread is the holder of {@code lock}. */
  void assignToCurrentThread(Object lock) {
    locks.computeIfPresent(
        lock,
        (same, old) -> new Entry(old.kind(), old.keys(), old.isHeld(), Thread.currentThread()));
  }

  synchronized void remove(Object lock) {
    Entry removed = locks.remove(lock);
    if (removed != null) {
      byQueue.computeIfPresent(
          removed.keys(), (keys, queue) -> queue.remove(lock) && queue.isEmpty() ? null : queue);
    }
  }

  /** Returns the kind of lock that is held in the queue {@code keys}, if any. */
  Optional<String> kindHeldAt(KeyRange keys) {
    return byQueue.getOrDefault(keys, Set.of()).stream()
        .map(locks::get)
        .filter(Objects::nonNull)
        .filter(lock -> lock.isHeld().getAsBoolean())
        .map(Entry::kind)
        .findAny();
  }

  /** Returns whether a lock of any kind except {@code ignored} is held. */
  boolean isAnyHeldExcept(String ignored) {
    return held().anyMatch(lock -> !lock.kind().equals(ignored));
  }

  private Stream<Entry> held() {
    return locks.values().stream().filter(lock -> lock.isHeld().getAsBoolean());
  }

  /** Warns about the locks that are still held. */
  @Override
  public void close() {
    List<String> names =
        held()
            .map(lock -> "the " + lock.kind() + " at " + lock.keys())
            .distinct()
            .sorted()
            .toList();
    locks.keySet().forEach(this::remove);
    if (!names.isEmpty()) {
      int more = names.size() - MAX_NAMES;
      String listed = String.join(", ", names.subList(0, Math.min(MAX_NAMES, names.size())));
      if (more > 0) {
        listed += " and " + more + " more";
      }
      log.warn(
          "the client was closed while it still held {}. Another process can take over when the"
              + " lease expires, even if this process is still working. Release locks and close"
              + " campaigns before you close the client",
          listed);
    }
  }
}
