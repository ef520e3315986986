package dev.rondo.etcd.jetcd.settings;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import io.etcd.jetcd.ClientBuilder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Applies the retry settings of jetcd's builder. These settings only prevent further retries, and
 * never cancel an attempt that is in flight.
 *
 * <p>Rondo retries sooner and more often than jetcd, so counting attempts alone would give up too
 * early. A call therefore fails only when it has used up its retries and, in addition, twice the
 * time that jetcd could have spent in backoff has passed. That time is 10 s by default. All times
 * are measured from the call's first failure.
 *
 * @param retries the minimum number of retries
 * @param delays the longest total time that jetcd spends in backoff between those retries
 * @param maxDuration the time after which no retry starts, even if the call has had fewer than
 *     {@code retries}
 */
record RetrySettings(int retries, Duration delays, Duration maxDuration) {
  /**
   * The time after which an etcd member with default settings fails a request for which it has no
   * quorum.
   */
  private static final Duration ETCD_TIMEOUT = Duration.ofSeconds(7);

  /**
   * The minimum time for which a call waits for a leader. It is well above {@link #ETCD_TIMEOUT},
   * because members with a longer election timeout also wait longer.
   */
  private static final Duration MIN_LEADER_WAIT = Duration.ofSeconds(30);

  static RetrySettings of(ClientBuilder builder) {
    int retries = builder.retryMaxAttempts() < 0 ? Integer.MAX_VALUE : builder.retryMaxAttempts();
    double unit = Timer.nanos(builder.retryChronoUnit().getDuration());
    return new RetrySettings(
        retries,
        Duration.ofNanos((long) (unit * builder.retryMaxDelay() * retries)),
        JetcdCalls.validTimeout(
            Objects.requireNonNullElse(builder.retryMaxDuration(), JetcdCalls.NO_TIMEOUT)));
  }

  /**
   * Returns how long a call waits while the cluster has no leader. By that time, jetcd would have
   * given up too.
   */
  Duration leaderWait() {
    Duration retrying =
        Collections.min(List.of(maxDuration, ETCD_TIMEOUT.multipliedBy(retries).plus(delays)));
    return Collections.max(List.of(MIN_LEADER_WAIT, retrying.plus(ETCD_TIMEOUT)));
  }

  /**
   * Creates the retry limit for one call. The predicate is called for each failure, and returns
   * whether the call may be retried.
   */
  Predicate<Code> limit(LongSupplier nanoTime) {
    return new Predicate<>() {
      private int failures;
      private long first;

      @Override
      public boolean test(Code code) {
        // NO_LEADER does not count, because jetcd's call would wait at the member instead of
        // failing. Errors that are not transient are not subject to this limit.
        if (code == Code.NO_LEADER || !code.isTransient()) {
          return true;
        }
        long now = nanoTime.getAsLong();
        if (failures++ == 0) {
          first = now;
        }
        return allowsRetry(code, failures, Duration.ofNanos(now - first));
      }
    };
  }

  private boolean allowsRetry(Code code, int failures, Duration passed) {
    return passed.compareTo(maxDuration) < 0
        && (failures <= retries
            || passed.compareTo(delays.multipliedBy(2)) < 0
            // in a burst, it is pure chance which calls get this error
            || code == Code.TOO_MANY_REQUESTS);
  }
}
