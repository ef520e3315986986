package dev.rondo.etcd.jetcd.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.balancer.internal.Calls;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Fails calls that have waited too long for an etcd leader. Thread-safe.
 *
 * <p>jetcd sends a call to any member, and a member without a quorum fails the call after 7 s. The
 * bridge's calls wait in the client instead, and have no timeout by default. Without this limit,
 * the application would never learn that the cluster has no leader.
 */
public final class LeaderlessLimit {
  private final Calls calls;
  private final long limit; // in seconds, like all times in this class
  private final Map<JetcdFuture<?>, Long> startTimes = new ConcurrentHashMap<>();
  private final AtomicBoolean isTicking = new AtomicBoolean();
  // A clock that counts one-second ticks. It stops while no calls are in flight.
  private final AtomicLong now = new AtomicLong();
  private volatile long leaderlessSince;

  /** Creates a limit for the calls on one connection. */
  public LeaderlessLimit(Calls calls, Duration limit) {
    this.calls = calls;
    this.limit = limit.toSeconds();
  }

  /** Applies the limit to {@code future} until its underlying {@code call} completes. */
  void add(JetcdFuture<?> future, CompletableFuture<?> call) {
    startTimes.put(future, now.get());
    var unused = call.whenComplete((result, failure) -> startTimes.remove(future));
    tickLater();
  }

  private void tickLater() {
    if (!isTicking.get() && isTicking.compareAndSet(false, true)) {
      calls.scheduler().after(Duration.ofSeconds(1), this::tick);
    }
  }

  private void tick() {
    long time = now.incrementAndGet();
    if (!calls.isLeaderless()) {
      leaderlessSince = time;
    }
    if (time - leaderlessSince > limit) {
      String detail =
          calls.withReason(
              "gave up waiting for a leader after " + DurationText.of(Duration.ofSeconds(limit)),
              null);
      startTimes.forEach(
          (future, start) -> {
            if (time - start > limit) {
              future.giveUp(Code.NO_LEADER, detail);
            }
          });
    }
    isTicking.set(false);
    if (!startTimes.isEmpty()) {
      tickLater();
    }
  }
}
