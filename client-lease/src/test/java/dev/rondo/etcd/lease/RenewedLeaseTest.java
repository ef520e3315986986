package dev.rondo.etcd.lease;

import static dev.rondo.etcd.lease.FakeLeaseServer.failure;
import static dev.rondo.etcd.lease.RenewerFixture.DUE;
import static dev.rondo.etcd.lease.RenewerFixture.LEASE;
import static dev.rondo.etcd.lease.RenewerFixture.OTHER;
import static dev.rondo.etcd.lease.RenewerFixture.TICK;
import static dev.rondo.etcd.lease.RenewerFixture.TTL;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RenewedLeaseTest {
  private final RenewerFixture given = new RenewerFixture();
  private final FakeLeaseServer server = given.server;

  @Test
  void isLostWhenTheServerReportsTheLeaseAsGone() {
    var lease = given.keep(LEASE);
    var other = given.keep(OTHER);
    server.gone.add(LEASE);

    given.time.advance(DUE);
    assertThat(given.heard).as("by the renewer's task").isEmpty();
    server.runUsers();

    var loss = new LeaseLoss(LEASE, LeaseLoss.Reason.REVOKED);
    assertThat(given.heard).containsExactly(LeaseState.LOST, loss);
    assertThat(lease.whenLost()).isCompletedWithValue(loss);
    assertThat(lease.status().state()).isEqualTo(LeaseState.LOST);
    assertThat(lease.status().remaining()).isZero();
    given.advance(TTL);
    assertThat(server.renewals()).containsOnlyOnce(LEASE);
    assertThat(other.status().state()).isEqualTo(LeaseState.ACTIVE);
  }

  @Test
  void notifiesAListenerAddedAfterTheLoss() {
    var lease = given.keep(LEASE);
    server.gone.add(LEASE);
    given.advance(DUE);

    var late = new ArrayList<LeaseLoss>();
    lease.onLoss(late::add);
    given.run();

    assertThat(late).hasSize(1);
  }

  @Test
  void becomesExpiredUnconfirmedAndRecoversWhenARenewalSucceeds() {
    server.silence();
    var lease = given.keep(LEASE);

    given.advance(ofSeconds(8).minus(TICK));
    assertThat(lease.status().state()).isEqualTo(LeaseState.ACTIVE);
    given.advance(TICK);
    assertThat(lease.status().state()).isEqualTo(LeaseState.AT_RISK);
    assertThat(lease.status().remaining()).isEqualTo(ofSeconds(4));
    given.advance(ofSeconds(4));
    assertThat(lease.status().state()).isEqualTo(LeaseState.EXPIRED_UNCONFIRMED);
    assertThat(lease.status().remaining()).isZero();
    assertThat(lease.whenLost()).isNotDone();
    server.silent.clear();
    given.advance(ofSeconds(4));
    assertThat(lease.status().state()).isEqualTo(LeaseState.ACTIVE);
    server.silence();
    given.advance(TTL.plus(DUE));

    assertThat(given.heard)
        .containsExactly(
            LeaseState.AT_RISK,
            LeaseState.EXPIRED_UNCONFIRMED,
            LeaseState.ACTIVE,
            LeaseState.AT_RISK,
            LeaseState.EXPIRED_UNCONFIRMED);
  }

  @Test
  void reportsTheCorrectStateAfterAProcessPauseBeforeAnyTimerRuns() {
    KeptLeaseHandle lease = given.keep(LEASE);

    given.time.skip(ofSeconds(8));
    assertThat(lease.status().state()).isEqualTo(LeaseState.AT_RISK);
    given.time.skip(TTL.minusSeconds(8));
    assertThat(lease.status().state()).isEqualTo(LeaseState.EXPIRED_UNCONFIRMED);
  }

  @Test
  void returnsFromAtRiskToActiveOnceARenewalIsConfirmed() {
    server.silence();
    var lease = given.keep(LEASE);
    given.advance(ofSeconds(8));
    server.silent.clear();

    given.advance(ofMillis(1_800));

    assertThat(given.heard).containsExactly(LeaseState.AT_RISK, LeaseState.ACTIVE);
    assertThat(lease.status()).isEqualTo(new LeaseStatus(LeaseState.ACTIVE, TTL, Optional.empty()));
    given.advance(TTL);
    assertThat(given.heard).hasSize(2);
  }

  @Test
  void statusIncludesTheLatestRenewalFailure() {
    server.silence();
    var lease = given.keep(LEASE);

    given.advance(DUE);
    assertThat(lease.status().reason()).as("the answer may come").isEmpty();
    given.advance(TTL.dividedBy(3));
    var noAnswer = lease.status().reason().orElseThrow();
    server.stream().end(failure(Code.NO_LEADER));
    given.run();

    assertThat(noAnswer.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(noAnswer).hasMessageContaining("no response in time [endpoint http://a:2379");
    assertThat(lease.status().reason().orElseThrow().code()).isEqualTo(Code.NO_LEADER);
  }

  @Test
  void statusReportsThatNoEndpointIsConnected() {
    server.isConnected = false;
    var lease = given.keep(LEASE);

    given.advance(ofSeconds(9));

    var status = lease.status();
    assertThat(status.state()).isEqualTo(LeaseState.AT_RISK);
    assertThat(status.remaining()).isEqualTo(ofSeconds(3));
    assertThat(status.reason().orElseThrow()).hasMessageContaining("no endpoint is connected");
  }

  @Test
  void reportsALossAfterTheTtlAsExpiredRatherThanRevoked() {
    server.silence();
    var lease = given.keep(LEASE);
    given.advance(TTL);
    server.gone.add(LEASE);
    server.silent.clear();

    given.advance(ofSeconds(4));

    assertThat(lease.whenLost())
        .isCompletedWithValue(new LeaseLoss(LEASE, LeaseLoss.Reason.EXPIRED));
    assertThat(given.heard)
        .startsWith(LeaseState.AT_RISK, LeaseState.EXPIRED_UNCONFIRMED, LeaseState.LOST);
  }

  @Test
  void aThrowingListenerDoesNotAffectOtherListeners() {
    var lease = given.keep(LEASE);
    lease.onStateChange(
        status -> {
          throw new IllegalStateException("thrown by the test");
        });
    var after = new ArrayList<LeaseState>();
    lease.onStateChange(status -> after.add(status.state()));
    server.gone.add(LEASE);

    given.advance(DUE);

    assertThat(after).containsExactly(LeaseState.LOST);
    assertThat(lease.whenLost()).isCompleted();
  }

  @Test
  void completingTheWhenLostFutureDoesNotAffectTheLease() {
    var lease = given.keep(LEASE);

    lease.whenLost().complete(new LeaseLoss(LEASE, LeaseLoss.Reason.REVOKED));
    given.advance(DUE);

    assertThat(given.heard).isEmpty();
    assertThat(lease.whenLost()).isNotDone();
  }

  @Test
  void closingRevokes() {
    var lease = given.keep(LEASE);
    var whenLost = lease.whenLost();

    lease.close();
    lease.close();
    assertThat(lease.status().state()).isEqualTo(LeaseState.CLOSED);
    given.advance(TTL);

    assertThat(given.revoked).containsExactly(LEASE);
    assertThat(server.renewals()).isEmpty();
    assertThat(server.open()).isEmpty();
    assertThat(given.heard).containsExactly(LeaseState.CLOSED);
    assertThatThrownBy(whenLost::join).hasRootCauseInstanceOf(CancellationException.class);
  }

  @Test
  void closingThrowsNothingWhenTheLeaseCannotBeRevoked() {
    var lease =
        new KeptLeaseHandle(
            given.renewer,
            RenewerFixture.grant(LEASE, TTL),
            given.time.nanoTime(),
            () -> CompletableFuture.failedFuture(failure(Code.DEADLINE_EXCEEDED)),
            given.server.executor());

    lease.close();

    assertThat(lease.status().state()).isEqualTo(LeaseState.CLOSED);
  }

  @Test
  void closingALostLeaseRevokesNothing() {
    var lease = given.keep(LEASE);
    server.gone.add(LEASE);
    given.advance(DUE);

    lease.close();
    given.run();

    assertThat(given.revoked).isEmpty();
    assertThat(lease.status().state()).isEqualTo(LeaseState.LOST);
  }

  @Test
  void releasingStopsRenewalsWithoutRevoking() {
    var lease = given.keep(LEASE);

    lease.release();
    lease.close();
    given.advance(ofSeconds(1));

    assertThat(given.revoked).isEmpty();
    assertThat(server.open()).isEmpty();
    assertThat(given.time.waiting()).as("nothing is left behind").isZero();
    assertThat(lease.status().remaining()).isEqualTo(ofSeconds(11));
  }

  @Test
  void startOpensNoStreamAfterRelease() {
    var lease =
        new KeptLeaseHandle(
            given.renewer,
            RenewerFixture.grant(LEASE, TTL),
            given.time.nanoTime(),
            () -> given.revoke(LEASE),
            given.server.executor());

    lease.release();
    lease.start();
    given.advance(TTL);

    assertThat(server.fakeLeaseStreams).isEmpty();
  }

  @Test
  void isClosedWithTheConnection() {
    var lease = given.keep(LEASE);

    given.renewer.close();
    assertThat(lease.status().state()).isEqualTo(LeaseState.CLOSED);
    given.run();
    given.renewer.close();
    given.run();

    assertThat(given.heard).containsExactly(LeaseState.CLOSED);
    assertThat(given.revoked).isEmpty();
    assertThat(server.open()).isEmpty();
    assertThat(given.time.waiting()).isZero();
  }

  @Test
  void isClosedWhenTheSchedulerRejectsTasks() {
    var lease = given.keep(LEASE);
    given.time.shutdown(); // as if the renewer had been created on a closed connection

    given.advance(DUE);

    assertThat(lease.status().state()).isEqualTo(LeaseState.CLOSED);
  }

  @Test
  void isClosedFromTheStartOnAClosedConnection() {
    given.renewer.close();
    given.run();
    given.time.shutdown();

    var lease = given.keep(LEASE);

    assertThat(lease.status().state()).isEqualTo(LeaseState.CLOSED);
  }

  @Test
  void onNearExpiryFiresOnceAndOnTimeIfNoServerResponds() {
    var lease = given.keep(LEASE);
    lease.onNearExpiry(ofSeconds(2), () -> given.heard.add("stop"));
    given.advance(ofMillis(13_800)); // the time of the fourth renewal
    assertThat(given.heard).as("it is renewed").isEmpty();

    server.silence();
    given.advance(TTL.minus(ofSeconds(2)).minus(TICK));
    var before = List.copyOf(given.heard);
    given.advance(TICK);

    assertThat(before).containsExactly(LeaseState.AT_RISK);
    assertThat(given.heard).containsExactly(LeaseState.AT_RISK, "stop");
    assertThat(lease.status().remaining()).isEqualTo(ofSeconds(2));
    server.silent.clear();
    given.advance(TTL);
    server.silence();
    given.advance(TTL);
    assertThat(given.heard).as("once only").containsOnlyOnce("stop");
  }

  @Test
  void onNearExpiryFiresImmediatelyIfTheLeaseIsLostEarly() {
    var lease = given.keep(LEASE);
    lease.onNearExpiry(ofSeconds(2), () -> given.heard.add("stop"));
    server.gone.add(LEASE);

    given.advance(DUE);
    lease.onNearExpiry(ofSeconds(2), () -> given.heard.add("late"));
    given.run();

    assertThat(given.heard).contains("stop", "late");
  }

  @Test
  void onNearExpiryRejectsAMarginAboveAThirdOfTheTtl() {
    var lease = given.keep(LEASE);

    assertThatThrownBy(() -> lease.onNearExpiry(ofSeconds(5), () -> {}))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "'before' must be between 0 s and 4 s (a third of the TTL), but was 5 s; a larger"
                + " value could trigger the listener while renewals are still on time");
  }

  @Test
  void callsNoLossOrNearExpiryListenerAfterRelease() {
    var lease = given.keep(LEASE);
    lease.onNearExpiry(ofSeconds(2), () -> given.heard.add("stop"));
    server.gone.add(LEASE);
    given.time.advance(DUE); // the lease is lost, but its listeners have not run yet

    lease.release();
    given.advance(TTL);

    assertThat(given.heard).doesNotHaveAnyElementsOfTypes(LeaseLoss.class, String.class);
  }

  @Test
  void anInterruptDuringCloseDoesNotCancelTheRevocation() {
    var revocation = new CompletableFuture<Void>();
    var lease = lease(revocation);
    Thread.currentThread().interrupt();

    lease.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(revocation).isNotCancelled();
  }

  @Test
  void closingWaitsNoLongerThanAsked() {
    var revocation = new CompletableFuture<Void>();
    lease(revocation).close(TICK);
    assertThat(revocation).isNotDone();

    var closed = lease(revocation).closeAsync();
    given.run();
    assertThat(closed).isNotDone();
    revocation.completeExceptionally(failure(Code.UNAVAILABLE));
    given.run();
    assertThat(closed).isCompleted();
  }

  private KeptLeaseHandle lease(CompletableFuture<Void> revocation) {
    return new KeptLeaseHandle(
        given.renewer,
        RenewerFixture.grant(LEASE, TTL),
        given.time.nanoTime(),
        () -> revocation,
        given.server.executor());
  }

  @Test
  void reportsARenewalAfterTheStateChangeThatItCauses() {
    server.silence();
    var lease = given.keep(LEASE);
    lease.onRenewal(grant -> given.heard.add(grant.ttl()));
    given.advance(ofSeconds(8));

    server.silent.clear();
    given.advance(ofMillis(1_800));

    assertThat(given.heard).containsExactly(TTL, LeaseState.AT_RISK, LeaseState.ACTIVE, TTL);
  }

  @Test
  void callsNoListenerWhoseSubscriptionIsClosedEvenForEarlierEvents() {
    var lease = given.keep(LEASE);
    var removed = new ArrayList<Object>();
    var subscriptions =
        List.of(
            lease.onStateChange(removed::add),
            lease.onRenewal(removed::add),
            lease.onLoss(removed::add));
    lease.onNearExpiry(ofSeconds(2), () -> removed.add("stop")).close();
    server.gone.add(LEASE);
    given.time.advance(DUE);

    subscriptions.forEach(Subscription::close);
    subscriptions.forEach(Subscription::close);
    given.run();

    assertThat(removed).isEmpty();
    assertThat(given.heard).as("by the other listeners").hasSize(2);
  }

  @Test
  void aRegrantedLeaseIsRenewedDespiteAnUnansweredEarlierRenewal() {
    KeptLeaseHandle first = given.keep(LEASE);
    given.keep(RenewerFixture.OTHER, TTL.multipliedBy(100)); // keeps the stream open
    server.silence();
    given.advance(RenewerFixture.DUE.plus(RenewerFixture.TICK));
    KeptLeaseHandle second = given.keep(LEASE);
    first.release();
    given.advance(RenewerFixture.DUE.plus(RenewerFixture.TICK));

    server.silent.clear();
    server.stream().answer(LEASE, TTL.toSeconds());
    given.advance(TTL);

    assertThat(second.status().state()).isEqualTo(LeaseState.ACTIVE);
  }
}
