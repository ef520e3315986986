package dev.rondo.etcd.jetcd.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests that calls are retried no less than by jetcd, and not for ever. */
class RetrySettingsTest {
  private final AtomicLong now = new AtomicLong();

  private Predicate<Code> limit(ClientBuilder builder) {
    return RetrySettings.of(builder).limit(now::get);
  }

  /** Returns how many retries follow if each attempt fails after this time; at most 1,000. */
  private int retries(ClientBuilder builder, Code code, Duration attempt) {
    Predicate<Code> limit = limit(builder);
    int retries = 0;
    while (retries < 1_000 && limit.test(code)) {
      now.addAndGet(attempt.toNanos());
      retries++;
    }
    return retries;
  }

  @Test
  void quickFailuresAreRetriedForTenSeconds() {
    assertThat(retries(Client.builder(), Code.UNAVAILABLE, Duration.ofMillis(250))).isEqualTo(40);
  }

  @Test
  void slowAttemptsAreRetriedAsOftenAsTheSettingSays() {
    Duration slow = Duration.ofHours(1);

    assertThat(retries(Client.builder(), Code.UNAVAILABLE, slow)).isEqualTo(2);
    assertThat(retries(Client.builder().retryMaxAttempts(7), Code.UNAVAILABLE, slow)).isEqualTo(7);
    assertThat(retries(Client.builder().retryMaxAttempts(0), Code.UNAVAILABLE, slow)).isZero();
    assertThat(retries(Client.builder().retryMaxAttempts(-1), Code.UNAVAILABLE, slow))
        .isEqualTo(1_000);
  }

  @Test
  void theMaxDurationCountsFromTheFirstFailure() {
    Predicate<Code> limit = limit(Client.builder().retryMaxDuration(Duration.ofSeconds(2)));

    now.addAndGet(Duration.ofMinutes(1).toNanos());
    assertThat(limit.test(Code.UNAVAILABLE)).isTrue();
    now.addAndGet(Duration.ofSeconds(2).toNanos());
    assertThat(limit.test(Code.UNAVAILABLE)).isFalse();
  }

  @Test
  void anElectionUsesUpNoRetries() {
    ClientBuilder strict = Client.builder().retryMaxAttempts(0).retryMaxDuration(Duration.ZERO);

    assertThat(retries(strict, Code.NO_LEADER, Duration.ofSeconds(1))).isEqualTo(1_000);
  }

  @Test
  void onlyTheMaxDurationLimitsRetriesAfterTooManyRequests() {
    Duration second = Duration.ofSeconds(1);
    ClientBuilder limited = Client.builder().retryMaxDuration(Duration.ofSeconds(20));

    assertThat(retries(Client.builder(), Code.TOO_MANY_REQUESTS, second)).isEqualTo(1_000);
    assertThat(retries(limited, Code.TOO_MANY_REQUESTS, second)).isEqualTo(20);
  }

  @Test
  void theWaitForALeaderIs30SecondsAndGrowsWithRetryMaxAttempts() {
    assertThat(RetrySettings.of(Client.builder()).leaderWait()).hasSeconds(30);
    assertThat(RetrySettings.of(Client.builder().retryMaxAttempts(10)).leaderWait())
        .hasSeconds(11 * 7 + 25);
  }
}
