package dev.rondo.etcd.jetcd.call;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.internal.Calls;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Ends calls that wait for a leader for too long. jetcd sends its calls to any member, which ends
 * them after seven seconds without a quorum. Ours wait in the client, where nothing else would tell
 * the program. Safe for use by many threads.
 */
public final class LeaderlessLimit {
  private final Calls calls;
  private final long limit; // in seconds, like all times here
  private final Map<JetcdFuture<?>, Long> startTimes = new ConcurrentHashMap<>();
  private final AtomicBoolean isTicking = new AtomicBoolean();
  private final AtomicLong now = new AtomicLong(); // stands still while there are no calls
  private volatile long leaderlessSince;

  /** Creates a limit for the calls over one connection. */
  public LeaderlessLimit(Calls calls, Duration limit) {
    this.calls = calls;
    this.limit = limit.toSeconds();
  }

  /** Limits the future of {@code call}. */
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
