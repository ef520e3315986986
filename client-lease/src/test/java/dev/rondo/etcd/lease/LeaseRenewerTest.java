package dev.rondo.etcd.lease;

import static dev.rondo.etcd.lease.FakeLeaseServer.failure;
import static dev.rondo.etcd.lease.RenewerFixture.DUE;
import static dev.rondo.etcd.lease.RenewerFixture.LEASE;
import static dev.rondo.etcd.lease.RenewerFixture.OTHER;
import static dev.rondo.etcd.lease.RenewerFixture.TICK;
import static dev.rondo.etcd.lease.RenewerFixture.TTL;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.testing.Slow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Slow
class LeaseRenewerTest {
  /** The time after the grant at which the response to the first renewal becomes overdue. */
  private static final Duration LATE = DUE.plus(TTL.dividedBy(3));

  private final RenewerFixture given = new RenewerFixture();
  private final FakeLeaseServer server = given.server;

  @Test
  void renewsAfterThreeTenthsOfTheTtl() {
    given.keep(LEASE);

    given.advance(DUE.minus(TICK));
    assertThat(server.renewals()).isEmpty();
    given.advance(TICK);
    assertThat(server.renewals()).containsExactly(LEASE);
    given.advance(DUE);

    assertThat(server.renewals()).containsExactly(LEASE, LEASE);
  }

  @Test
  void jitterKeepsTheRenewalIntervalWithinAThirdOfTheTtl() {
    var latest = new RenewerFixture(() -> 1);
    latest.keep(LEASE);

    for (int renewals = 1; renewals <= 5; renewals++) {
      latest.advance(TTL.dividedBy(3));

      assertThat(latest.server.renewals()).hasSizeBetween(renewals, renewals + 1);
    }
  }

  @Test
  void schedulesRenewalsByTheLatestTtlFromTheServer() {
    var lease = given.keep(LEASE);
    server.ttl = 30;

    given.advance(DUE);
    assertThat(lease.ttl()).isEqualTo(ofSeconds(30));
    given.advance(ofMillis(7_500).minus(TICK)); // the second renewal is due after TTL/4
    assertThat(server.renewals()).hasSize(1);
    given.advance(TICK);
    assertThat(server.renewals()).hasSize(2);
    given.advance(ofSeconds(9).minus(TICK));
    assertThat(server.renewals()).hasSize(2);
    given.advance(TICK);

    assertThat(server.renewals()).hasSize(3);
  }

  @Test
  void capsAnExtremeTtlFromTheServer() {
    var lease = given.keep(LEASE);
    server.ttl = Long.MAX_VALUE;

    given.advance(DUE);

    assertThat(lease.status().state()).isEqualTo(LeaseState.ACTIVE);
    assertThat(lease.status().remaining()).isEqualTo(Duration.ofHours(2_500_000));
  }

  @Test
  void countsTheTtlFromWhenTheRenewalWasSent() {
    var lease = given.keep(LEASE);
    server.silence();

    given.advance(DUE.plusSeconds(2));
    assertThat(lease.status().remaining()).isEqualTo(ofSeconds(10).minus(DUE));
    server.stream().answer(LEASE, 12);
    given.run();

    assertThat(lease.status().remaining()).isEqualTo(ofSeconds(10));
    given.advance(ofSeconds(3)); // a late response makes the next renewal due after TTL/4
    assertThat(server.renewals()).hasSize(2);
  }

  @Test
  void sendsOneRenewalAtATimePerLease() {
    given.keep(LEASE);
    given.keep(LEASE);
    server.silence();

    given.advance(LATE.minus(TICK));

    assertThat(server.renewals()).containsExactly(LEASE);
  }

  @Test
  void sendsNothingOverAStreamThatIsNotReady() {
    given.keep(LEASE);
    server.isReady = false;

    given.advance(ofSeconds(7));
    assertThat(server.renewals()).isEmpty();
    server.isReady = true;
    server.stream().becomeReady();
    given.run();

    assertThat(server.received).containsExactly(new FakeLeaseServer.Received(LEASE, ofSeconds(7)));
  }

  static Stream<Optional<Code>> ends() {
    return Stream.concat(Stream.of(Optional.empty()), Stream.of(Code.values()).map(Optional::of));
  }

  @ParameterizedTest
  @MethodSource("ends")
  void opensTheStreamAgainHoweverItEnds(Optional<Code> end) {
    var lease = given.keep(LEASE);
    server.silence();
    given.advance(DUE);
    var ended = server.stream();
    server.silent.clear();

    ended.end(end.map(FakeLeaseServer::failure).orElse(null));
    given.run();
    assertThat(server.fakeLeaseStreams).as("not at once").hasSize(1);
    given.advance(ofMillis(20));

    assertThat(server.open()).hasSize(1);
    assertThat(server.stream().endpoint).isNotEqualTo(ended.endpoint);
    assertThat(server.stream().requests).containsExactly(LEASE);
    assertThat(lease.status().state()).isEqualTo(LeaseState.ACTIVE);
    assertThat(lease.status().remaining()).isEqualTo(TTL);
  }

  @Test
  void opensTheStreamAgainWhenNothingIsDue() {
    given.keep(LEASE);

    server.stream().end(failure(Code.UNAVAILABLE));
    given.advance(ofMillis(20));

    assertThat(server.open()).hasSize(1);
    assertThat(server.renewals()).isEmpty();
  }

  @Test
  void backsOffAfterEachStreamFailureUntilAResponseArrives() {
    given.keep(LEASE);
    server.silence();

    var waits = new ArrayList<Long>();
    for (int i = 0; i < 8; i++) {
      waits.add(millisUntilTheNextStream());
    }
    server.silent.clear();
    given.advance(DUE);

    assertThat(waits).containsExactly(20L, 40L, 80L, 160L, 320L, 640L, 1000L, 1000L);
    assertThat(millisUntilTheNextStream()).isEqualTo(20);
  }

  private long millisUntilTheNextStream() {
    server.stream().end(failure(Code.NO_LEADER));
    given.run();
    long waited = 0;
    for (; server.open().isEmpty(); waited++) {
      given.advance(TICK);
    }
    return waited;
  }

  @Test
  void movesToAnotherEndpointWhenRenewalsGoUnanswered() {
    server.silence();
    given.keep(LEASE);
    given.keep(OTHER);
    var silent = server.stream();

    given.advance(LATE.minus(TICK));
    assertThat(server.fakeLeaseStreams).hasSize(1);
    server.silent.retainAll(List.of(silent.endpoint));
    given.advance(TICK);

    assertThat(silent.isOver).isTrue();
    assertThat(silent.cancelled).isEqualTo("no response is needed any more");
    assertThat(server.open()).hasSize(1);
    assertThat(server.stream().endpoint).isNotEqualTo(silent.endpoint);
    assertThat(server.renewals()).containsExactlyInAnyOrder(LEASE, OTHER, LEASE, OTHER);
  }

  @Test
  void triesEveryMemberBeforeTheLeaseExpires() {
    server.silent.addAll(List.of(FakeLeaseServer.A, FakeLeaseServer.B));
    var lease = given.keep(LEASE);

    // The second member gets half of the lease's remaining time to respond.
    given.advance(LATE.plusMillis(2_200));

    assertThat(server.fakeLeaseStreams.stream().map(fakeLeaseStream -> fakeLeaseStream.endpoint))
        .containsExactly(FakeLeaseServer.A, FakeLeaseServer.B, FakeLeaseServer.C);
    assertThat(lease.status().remaining()).isEqualTo(TTL);
  }

  @Test
  void limitsTheFailoverRateWhenNoMemberAnswers() {
    server.silence();
    given.keep(LEASE);

    given.advance(TTL);
    var inTheEnd = server.fakeLeaseStreams.size();
    given.advance(TTL);

    assertThat(inTheEnd).isLessThanOrEqualTo(6);
    assertThat(server.fakeLeaseStreams).as("a third of the ttl each").hasSize(inTheEnd + 3);
    var visited =
        server.fakeLeaseStreams.stream().map(fakeLeaseStream -> fakeLeaseStream.endpoint).toList();
    assertThat(visited.subList(0, 3)).doesNotHaveDuplicates();
  }

  @Test
  void failsOverOnceForSeveralOverdueRenewals() {
    server.silence();
    given.keep(LEASE);
    given.advance(ofMillis(100));
    given.keep(OTHER);
    given.advance(ofMillis(100));
    given.keep(LeaseId.of(9));
    given.advance(LATE.minusMillis(1_100));
    server.isReady = false;

    given.advance(ofMillis(1400));

    assertThat(server.fakeLeaseStreams)
        .as("one move, not one for each lease; and one stream for the first of them")
        .hasSize(3);
  }

  @Test
  void renewsAllOthersWhenALeaseIsRefused() {
    LongStream.rangeClosed(1, 20).mapToObj(LeaseId::of).forEach(given::keep);
    var refused = given.keep(LeaseId.of(21));
    LongStream.rangeClosed(22, 40).mapToObj(LeaseId::of).forEach(given::keep);
    LongStream.rangeClosed(11, 30).mapToObj(LeaseId::of).forEach(server.refused::add);

    given.advance(ofMinutes(1));

    assertThat(refused.status().state()).isEqualTo(LeaseState.EXPIRED_UNCONFIRMED);
    assertThat(refused.status().reason().orElseThrow().code()).isEqualTo(Code.PERMISSION_DENIED);
    assertThat(given.heard).as("20 leases at risk, then expired").hasSize(40);
    assertThat(server.open()).as("one for the others, one for the refused").hasSize(2);
    server.refused.clear();
    given.advance(ofSeconds(4));
    assertThat(refused.status().state()).isEqualTo(LeaseState.ACTIVE);
    assertThat(server.open()).hasSize(1);
  }

  @Test
  void renewsAllOthersWhenALeaseHoldsUpItsStream() {
    given.keep(LEASE);
    given.keep(OTHER);
    given.advance(ofMillis(1));
    given.keep(LeaseId.of(9));
    // etcd blocks like this on a lease that has expired but has not been revoked yet.
    server.blocking.add(LEASE);

    given.advance(ofMinutes(1));

    // Only the blocking lease expires.
    assertThat(given.heard).containsOnlyOnce(LeaseState.EXPIRED_UNCONFIRMED);
    assertThat(server.open())
        .as("one for it, one for the others, and two earlier ones of each")
        .hasSizeLessThanOrEqualTo(6);
    server.blocking.clear();
    server.gone.add(LEASE);
    given.advance(TTL);
    assertThat(given.heard).contains(LeaseState.LOST);
    assertThat(server.open()).hasSize(1);
  }

  @Test
  void acceptsALateResponseFromThePreviousMemberAfterFailover() {
    server.silence();
    var lease = given.keep(LEASE);
    given.advance(LATE);
    FakeLeaseServer.FakeLeaseStream late = server.fakeLeaseStreams.get(0);
    assertThat(server.open()).hasSize(2);

    late.answer(LEASE, 12);
    given.run();

    assertThat(lease.status().state()).isEqualTo(LeaseState.ACTIVE);
    assertThat(lease.status().remaining()).isEqualTo(ofSeconds(8));
    assertThat(server.open()).as("the late one has nothing left to say").hasSize(1);
  }

  @Test
  void staysOnASlowStreamWhileResponsesKeepArriving() {
    LongStream.rangeClosed(1, 10).mapToObj(LeaseId::of).forEach(given::keep);
    server.silence();
    given.advance(DUE);

    for (int i = 1; i <= 10; i++) { // the last response takes 5 s, so its lease is at risk by then
      given.advance(ofMillis(500));
      server.stream().answer(LeaseId.of(i), 12);
    }
    given.run();

    assertThat(server.fakeLeaseStreams).hasSize(1);
    assertThat(given.heard).doesNotContain(LeaseState.EXPIRED_UNCONFIRMED);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 10, 60})
  void isNeverAtRiskThroughAProxyThatAnswersLate(int seconds) {
    server.ttl = seconds;
    server.isProxy = true;

    for (int i = 1; i <= 20; i++) { // spread the leases over the proxy's 500 ms polling interval
      given.keep(LeaseId.of(i), ofSeconds(seconds));
      given.advance(ofMillis(27));
    }
    given.advance(ofMinutes(5));

    assertThat(given.heard).isEmpty();
    assertThat(server.fakeLeaseStreams).hasSize(1);
  }

  @Test
  void adoptsManyExistingLeasesOverOneStream() {
    given.keep(OTHER);

    var taken =
        LongStream.rangeClosed(100, 200)
            .mapToObj(
                id ->
                    KeptLeaseHandle.existing(
                        given.renewer, LeaseId.of(id), given.server.executor()))
            .toList();
    taken.forEach(KeptLeaseHandle::start);
    given.run();

    assertThat(taken).allMatch(lease -> lease.confirmation().isDone());
    assertThat(taken)
        .extracting(KeptLeaseHandle::status)
        .containsOnly(new LeaseStatus(LeaseState.ACTIVE, TTL, Optional.empty()));
    assertThat(server.fakeLeaseStreams).hasSize(2);
    assertThat(server.open())
        .as("now that they are known, they share that of the others")
        .hasSize(1);
  }

  @Test
  void doesNotResendAllRenewalsForEachRejectedLease() {
    LongStream.rangeClosed(1, 1000).mapToObj(LeaseId::of).forEach(given::keep);
    LongStream.rangeClosed(401, 900).mapToObj(LeaseId::of).forEach(server.refused::add);

    given.advance(TTL);

    assertThat(server.renewals()).hasSizeLessThan(10_000);
    assertThat(given.heard).as("500 leases at risk, then expired").hasSize(1000);
  }

  @Test
  void adoptsALeaseWithinTwoSecondsEvenIfTwoMembersDoNotAnswer() {
    server.silent.addAll(List.of(FakeLeaseServer.A, FakeLeaseServer.B));

    var lease = KeptLeaseHandle.existing(given.renewer, LEASE, server.executor());
    lease.start();
    given.advance(ofSeconds(2));

    assertThat(lease.confirmation()).isCompleted();
  }

  @Test
  void doesNotAdoptAMissingOrRejectedLease() {
    server.gone.add(LEASE);
    server.refused.add(OTHER);
    given.keep(LeaseId.of(9));

    for (LeaseId id : List.of(LEASE, OTHER)) {
      var lease = KeptLeaseHandle.existing(given.renewer, id, server.executor());
      lease.start();
      given.run();

      assertThat(lease.confirmation()).isCompletedExceptionally();
      lease.release();
      given.run();
    }
    given.advance(TTL);
    assertThat(server.open()).hasSize(1);
    assertThat(given.heard).isEmpty();
  }

  @Test
  void opensNoNewStreamWhileNoEndpointIsConnected() {
    server.isConnected = false;
    var lease = given.keep(LEASE);

    given.advance(ofSeconds(60));
    assertThat(server.fakeLeaseStreams).hasSize(1);
    assertThat(lease.status().state()).isEqualTo(LeaseState.EXPIRED_UNCONFIRMED);
    server.isConnected = true;
    server.stream().becomeReady();
    given.run();

    assertThat(lease.status().state()).isEqualTo(LeaseState.ACTIVE);
  }

  @Test
  void cancelsAStreamThatAnswersForAnUnrequestedLease() {
    var lease = given.keep(LEASE);
    var mad = server.stream();

    mad.answer(OTHER, 9);
    given.run();
    assertThat(mad.cancelled).isEqualTo("malformed answer");
    given.advance(DUE);

    assertThat(server.open()).hasSize(1);
    assertThat(server.stream().requests).containsExactly(LEASE);
    assertThat(lease.status().state()).isEqualTo(LeaseState.ACTIVE);
  }

  @Test
  void endsAStreamThatAnswersTwice() {
    given.keep(LEASE);
    given.advance(DUE);
    var mad = server.stream();

    mad.answer(LEASE, 9);
    given.run();

    assertThat(mad.cancelled).isEqualTo("malformed answer");
  }

  @Test
  void toleratesALateResponseForAReleasedLease() {
    var lease = given.keep(LEASE);
    given.keep(OTHER);
    server.silence();
    given.advance(DUE);

    lease.release();
    server.stream().answer(LEASE, 9);
    given.run();

    assertThat(server.fakeLeaseStreams).hasSize(1);
    assertThat(server.open()).hasSize(1);
  }

  @Test
  void spreadsTheRenewalsOfManyLeases() {
    var spread = new RenewerFixture(new Random(1)::nextDouble);
    LongStream.rangeClosed(1, 1000).mapToObj(LeaseId::of).forEach(spread::keep);

    spread.advance(ofMillis(3_960));

    assertThat(new HashSet<>(spread.server.renewals())).hasSize(1000);
    var byTenMillis =
        spread.server.received.stream()
            .collect(Collectors.groupingBy(it -> it.at().toMillis() / 10, Collectors.counting()));
    assertThat(byTenMillis.keySet()).allMatch(slot -> slot >= 360 && slot <= 396);
    assertThat(byTenMillis.values()).allMatch(count -> count < 2 * 1000 / 36);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5, 6, 7})
  void jitterLeaves750MillisForTheResponseBeforeTheLeaseIsAtRisk(int seconds) {
    var latest = new RenewerFixture(() -> Math.nextDown(1.0));
    latest.keep(LEASE, ofSeconds(seconds));

    latest.advance(ofSeconds(seconds).multipliedBy(2).dividedBy(3).minusMillis(750));

    assertThat(latest.server.renewals()).containsExactly(LEASE);
  }

  @Test
  void renewsAThousandLeasesOverOneStream() {
    var many = new RenewerFixture(new Random(1)::nextDouble);
    LongStream.rangeClosed(1, 1000).mapToObj(LeaseId::of).forEach(many::keep);

    many.advance(ofMinutes(5));

    assertThat(many.server.fakeLeaseStreams).hasSize(1);
    assertThat(many.server.received)
        .as("about three in the ttl of 12 s")
        .hasSizeBetween(75_000, 80_000);
    assertThat(many.heard).isEmpty();
  }

  @Test
  void closesTheStreamWhenTheLastLeaseIsReleased() {
    var lease = given.keep(LEASE);
    var other = given.keep(OTHER);

    lease.release();
    given.run();
    assertThat(server.open()).hasSize(1);
    other.release();
    given.run();

    assertThat(server.open()).isEmpty();
    assertThat(given.time.waiting()).as("nothing is left behind").isZero();
  }
}
