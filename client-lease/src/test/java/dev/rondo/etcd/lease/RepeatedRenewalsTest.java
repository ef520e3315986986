package dev.rondo.etcd.lease;

import static dev.rondo.etcd.lease.RenewerFixture.LEASE;
import static dev.rondo.etcd.lease.RenewerFixture.TICK;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.lease.FakeLeaseServer.FakeLeaseStream;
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

  /**
   * One round of renewals takes 40 % of the TTL, so a lease is occasionally unconfirmed. With a
   * queue that never drains, each lease would be unconfirmed every few seconds.
   */
  @Test
  void theQueueOfManyShortLeasesDrainsAtAMemberThatAnswersSlowly() {
    given.server.ttl = 2;
    for (int id = 1; id <= 8; id++) {
      given.keep(LeaseId.of(id), ofSeconds(2));
    }
    given.advance(ofSeconds(10));

    given.server.renewalTime = ofMillis(100);
    given.advance(ofMinutes(2));

    assertThat(given.heard).filteredOn(LeaseState.EXPIRED_UNCONFIRMED::equals).hasSizeLessThan(100);
  }

  @Test
  void repetitionsPauseWhenTheResponsesFallBehind() {
    var stream = sendRenewalAndRepetitions();

    answerAfter(stream, 0, 350, 350, 350);

    assertThat(requestsWhileAResponseIsMissing()).isEqualTo(1);
  }

  @Test
  void aDueRenewalIsSentDuringThePauseAlthoughARepetitionIsUnanswered() {
    var stream = sendRenewalAndRepetitions();
    answerAfter(stream, 0, 350, 350);
    int earlier = stream.requests.size();

    given.advance(ofMillis(900)); // the next renewal is due a quarter of the TTL after a response

    assertThat(stream.requests).hasSize(earlier + 1);
  }

  @Test
  void repetitionsResumeAfterThePause() {
    var stream = sendRenewalAndRepetitions();
    answerAfter(stream, 0, 350, 350, 350);
    given.server.ttl = 3;
    given.server.renewalTime = ofMillis(130); // late enough for repetitions to be wanted
    given.server.silent.clear();

    given.advance(ofSeconds(30));

    assertThat(given.server.stream()).isSameAs(stream);
    assertThat(requestsWhileAResponseIsMissing()).isEqualTo(3);
  }

  @Test
  void repetitionsContinueIfTheNetworkDelaysAllResponsesEqually() {
    var stream = sendRenewalAndRepetitions();

    answerAfter(stream, 0, 250, 250, 250);

    assertThat(requestsWhileAResponseIsMissing()).isEqualTo(3);
  }

  @Test
  void repetitionsContinueIfARetransmissionSplitsTheBurstOfAProxy() {
    var stream = sendRenewalAndRepetitions();

    // The third response is retransmitted, and the fourth comes with the proxy's next burst.
    answerAfter(stream, 0, 0, 350, 350);

    assertThat(requestsWhileAResponseIsMissing()).isEqualTo(3);
  }

  @Test
  void aProxyThatLookedSlowGetsRepetitionsAgainSoonAfterTheCongestion() {
    var stream = sendRenewalAndRepetitions();
    answerAfter(stream, 0, 350, 350, 350);
    given.server.ttl = 2;
    given.server.isProxy = true;
    given.server.silent.clear();
    given.advance(ofSeconds(5));
    given.heard.clear();

    given.advance(ofSeconds(20));

    assertThat(given.server.stream()).isSameAs(stream);
    assertThat(given.heard).isEmpty();
  }

  /** Returns a stream with four unanswered requests for one lease, which were sent 250 ms apart. */
  private FakeLeaseStream sendRenewalAndRepetitions() {
    given.keep(LEASE, ofSeconds(3));
    given.server.silence();
    advanceUntilRequests(4);
    return given.server.stream();
  }

  /** Answers one request after each of these gaps. */
  private void answerAfter(FakeLeaseStream stream, int... gapsInMillis) {
    for (int gap : gapsInMillis) {
      given.advance(ofMillis(gap));
      stream.answer(LEASE, 3);
      given.run();
    }
  }

  /** Withholds the response to the next renewal, and counts its requests on that stream. */
  private int requestsWhileAResponseIsMissing() {
    given.server.silence();
    given.server.received.clear();
    advanceUntilRequests(1);
    var stream = given.server.stream();
    int earlier = stream.requests.size() - 1;
    given.advance(ofMillis(600));
    return stream.requests.size() - earlier;
  }

  private void advanceUntilRequests(int count) {
    for (int millis = 0; millis < 3_000 && given.server.received.size() < count; millis++) {
      given.advance(TICK);
    }
    assertThat(given.server.received).hasSize(count);
  }
}
