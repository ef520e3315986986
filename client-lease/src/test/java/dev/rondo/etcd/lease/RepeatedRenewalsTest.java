package dev.rondo.etcd.lease;

import static dev.rondo.etcd.lease.RenewerFixture.LEASE;
import static dev.rondo.etcd.lease.RenewerFixture.TICK;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.LeaseId;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that the client does not overload a slow member with the repeated renewals that are meant
 * for {@code etcd grpc-proxy}.
 */
class RepeatedRenewalsTest {
  private final RenewerFixture given = new RenewerFixture(new Random(1)::nextDouble);

  @ParameterizedTest
  @CsvSource({"1, 2, 400", "1, 3, 600", "2, 2, 250", "2, 3, 400", "4, 3, 200", "6, 3, 150"})
  void shortLeasesSurviveAtAMemberThatAnswersSlowly(int leases, int ttlSeconds, int renewalMillis) {
    given.server.ttl = ttlSeconds;
    for (int id = 1; id <= leases; id++) {
      given.keep(LeaseId.of(id), ofSeconds(ttlSeconds));
    }
    given.advance(ofSeconds(10));

    given.server.renewalTime = ofMillis(renewalMillis);
    given.advance(ofMinutes(2));

    assertThat(given.heard).doesNotContain(LeaseState.EXPIRED_UNCONFIRMED);
  }

  @Test
  void repetitionsPauseWhenTheyAreAnsweredOneAtATime() {
    keepAtASlowMember();

    assertThat(requestsWhileAResponseIsMissing()).isEqualTo(1);
  }

  @Test
  void repetitionsResumeAfterThePause() {
    keepAtASlowMember();
    given.advance(ofSeconds(30));

    assertThat(requestsWhileAResponseIsMissing()).isGreaterThan(1);
  }

  @Test
  void repetitionsContinueThoughOneOfThemCrossesEachBurstOfAProxy() {
    given.keep(LEASE, ofSeconds(3));
    given.server.silence();
    var stream = given.server.stream();

    for (int burst = 1; burst <= 10; burst++) {
      given.advance(ofMillis(1_500)); // how often the proxy renews a lease with this TTL
      assertThat(stream.requests).as("burst %d", burst).hasSizeGreaterThan(2);
      while (stream.requests.size() > 1) {
        stream.answer(stream.requests.remove(0), 3);
      }
    }
  }

  /** Keeps a short lease until its repetitions have queued up, and their queue has drained. */
  private void keepAtASlowMember() {
    given.server.ttl = 3;
    given.server.renewalTime = ofMillis(600);
    given.keep(LEASE, ofSeconds(3));
    given.advance(ofSeconds(10));
  }

  /** Withholds the response to the next renewal, and counts the requests of the next 600 ms. */
  private int requestsWhileAResponseIsMissing() {
    given.server.silence();
    given.server.received.clear();
    while (given.server.received.isEmpty()) {
      given.advance(TICK);
    }
    given.advance(ofMillis(600));
    return given.server.received.size();
  }
}
