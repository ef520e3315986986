package dev.rondo.etcd.jetcd.settings;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import io.etcd.jetcd.ClientBuilder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * jetcd's settings for retries. They never end an attempt.
 *
 * <p>Rondo retries sooner and more often than jetcd, so a number of attempts alone would give up
 * too early. A call is given up once it has had its attempts and twice the time that their delays
 * can take, which is ten seconds by default. Times count from the first failure.
 *
 * @param retries how many there are at least
 * @param delays the longest time that jetcd waits between all of them
 * @param maxDuration after this time there are none, however few there were
 */
record RetrySettings(int retries, Duration delays, Duration maxDuration) {
  /** After this time etcd ends a call for which it has no quorum, with its default settings. */
  private static final Duration ETCD_TIMEOUT = Duration.ofSeconds(7);

  /** Allows for servers with a longer election timeout, which wait longer. */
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

  /** Returns a time after which jetcd has given up a call if there is no leader. */
  Duration leaderWait() {
    Duration retrying =
        Collections.min(List.of(maxDuration, ETCD_TIMEOUT.multipliedBy(retries).plus(delays)));
    return Collections.max(List.of(MIN_LEADER_WAIT, retrying.plus(ETCD_TIMEOUT)));
  }

  /** Returns what says for each failure of one call whether a retry may follow. */
  Predicate<Code> limit(LongSupplier nanoTime) {
    return new Predicate<>() {
      private int failures;
      private long first;

      @Override
      public boolean test(Code code) {
        // jetcd's calls wait for a leader at the member, and the other codes are not for retries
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
            || code == Code.TOO_MANY_REQUESTS); // which calls of a burst get it is chance
  }
}
