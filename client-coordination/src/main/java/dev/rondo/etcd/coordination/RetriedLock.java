package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Acquires the lock in etcd for a {@link FencedLock}, and retries failed attempts. The JDK's {@code
 * Lock} interface has no notion of sessions or of a maximum timeout, so this class hides both from
 * the caller. In each method, the argument {@code await} blocks for one attempt, and determines how
 * an interrupt is handled.
 */
final class RetriedLock {
  private static final Logger log = LoggerFactory.getLogger(FencedLock.class);

  private final Recipes recipes;
  private final Lock lock;

  RetriedLock(Recipes recipes, Lock lock) {
    this.recipes = recipes;
    this.lock = lock;
  }

  /**
   * Acquires the lock without a time limit, and retries after an outage or a lost session. The
   * result is never empty.
   */
  Optional<HeldLock> acquire(Function<Acquisition<HeldLock>, Optional<HeldLock>> await) {
    while (true) {
      try {
        return await.apply(lock.attempt(Contender.MAX_TIMEOUT));
      } catch (EtcdException e) {
        if (!shouldRetry(e)) {
          throw e;
        }
        log.debug("an attempt to lock has failed with {}; trying again", e.code());
        pause();
      }
    }
  }

  private boolean shouldRetry(EtcdException failure) {
    return failure.code() == Code.LEASE_NOT_FOUND
        || failure.getCause() instanceof TimeoutException
        || recipes.isRetryable(failure.getCause());
  }

  /**
   * Acquires the lock if it becomes free within {@code wait}, and retries if the session has ended.
   * One retry is made even if no time is left, because the first attempt may have served only to
   * discover that the lease was revoked.
   */
  Optional<HeldLock> tryAcquire(
      Duration wait, Function<Acquisition<HeldLock>, Optional<HeldLock>> await) {
    long start = recipes.scheduler().nanoTime();
    Duration timeout = recipes.kv().settings().timeout();
    for (boolean isFirst = true; ; isFirst = false) {
      try {
        Optional<HeldLock> held =
            await.apply(
                lock.tryAttempt(
                    nextWait(wait, start),
                    isFirst ? timeout : timeout.minus(overrun(wait, start))));
        if (held.isPresent() || nextWait(wait, start).isZero()) {
          return held;
        }
      } catch (EtcdException e) {
        if (e.code() != Code.LEASE_NOT_FOUND || (!isFirst && nextWait(wait, start).isZero())) {
          throw e;
        }
      }
    }
  }

  /**
   * Returns how much time has passed since the end of {@code wait}, or zero if the wait is not over
   * yet.
   */
  private Duration overrun(Duration wait, long start) {
    Duration overrun =
        recipes.scheduler().since(start).minus(wait.isNegative() ? Duration.ZERO : wait);
    return overrun.isNegative() ? Duration.ZERO : overrun;
  }

  private Duration nextWait(Duration wait, long start) {
    Duration left = wait.minus(recipes.scheduler().since(start));
    return Durations.clamp(left, Duration.ZERO, Contender.MAX_TIMEOUT);
  }

  /**
   * Sleeps before the next attempt. The interrupt flag is preserved for that attempt to handle. A
   * flag that is already set does not shorten the sleep.
   */
  private void pause() {
    boolean isInterrupted = Thread.interrupted();
    try {
      recipes.scheduler().sleep(Contender.SESSION_RETRY_DELAY);
    } catch (InterruptedException e) {
      isInterrupted = true;
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
