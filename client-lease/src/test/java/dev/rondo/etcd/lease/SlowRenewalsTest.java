package dev.rondo.etcd.lease;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.Namespace;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests leases whose renewal responses are late but not lost, because the server or this process is
 * busy.
 */
class SlowRenewalsTest {
  private static final LeaseId FIRST = LeaseId.of(1);

  private final RenewerFixture given = new RenewerFixture();
  private final FakeLeaseServer server = given.server;
  private final AsyncLeaseClient leases = new AsyncLeaseClient(server, Namespace.ROOT);

  SlowRenewalsTest() {
    server.silence();
  }

  private List<CompletableFuture<KeptLease>> keep(int count) {
    var kept = LongStream.rangeClosed(1, count).mapToObj(LeaseId::of).map(leases::keep).toList();
    given.run();
    return kept;
  }

  @Test
  void aRenewalDoesNotTimeOutWhileEarlierRenewalsAreBeingAnswered() {
    var kept = keep(1_000);
    var stream = server.stream();
    server.silent.clear(); // later renewals are answered immediately

    // The last response arrives after 13 s, although the call timeout is 10 s.
    for (int id = 1; id <= 1_000; id++) {
      given.advance(ofMillis(13));
      stream.answer(LeaseId.of(id), 15);
    }
    given.run();

    assertThat(kept.stream().filter(CompletableFuture::isCompletedExceptionally).count()).isZero();
    assertThat(kept).allMatch(CompletableFuture::isDone);
  }

  @Test
  void theTimeoutCountsFromTheLastResponseForAnEarlierLease() {
    var second = keep(2).get(1);
    given.advance(ofMillis(500));
    server.stream().answer(FIRST, 60);

    given.advance(ofMillis(9_999));
    assertThat(second).isNotDone();
    given.advance(ofMillis(1));

    assertThat(second).isCompletedExceptionally();
  }

  @Test
  void theWaitForAConnectionDoesNotUseUpTheTimeForTheResponse() {
    server.isConnected = false;
    var kept = keep(1).get(0);
    given.advance(ofSeconds(9));
    server.isConnected = true;
    server.stream().becomeReady();

    given.advance(ofSeconds(2));
    server.stream().answer(FIRST, 15);
    given.run();

    assertThat(kept).isCompleted();
  }

  @Test
  void responsesForLaterLeasesDoNotExtendTheTimeout() {
    var skipped = keep(1).get(0);
    given.advance(ofMillis(500));
    server.silent.clear();
    var later = leases.keep(LeaseId.of(2));
    given.run();
    server.silence();

    given.advance(ofMillis(9_500));

    assertThat(later).isCompleted();
    assertThat(skipped).isCompletedExceptionally();
  }

  @Test
  void firstRenewalsAreRetriedWithExponentialBackoff() {
    keep(1_000);

    given.advance(ofSeconds(9));

    assertThat(server.received.stream().map(renewal -> renewal.at().toSeconds()).distinct())
        .containsExactly(0L, 1L, 2L, 4L, 8L);
  }

  @Test
  void aLeaseIsKeptThoughEachResponseTakesFiveSeconds() {
    var kept = keep(1).get(0);
    given.advance(ofSeconds(1));
    var second = server.stream();

    given.advance(ofSeconds(5));
    assertThat(second.isOver).isFalse();
    second.answer(FIRST, 15);
    given.run();

    assertThat(kept).isCompleted();
  }

  @Test
  void aResponseThatLeavesTheLeaseAtRiskIsFollowedByARenewalAtOnce() {
    var kept = keep(1).get(0);
    server.stream().answer(FIRST, 10);
    given.time.skip(ofSeconds(8)); // a process pause delays the handling of the response

    given.run();

    assertThat(kept).isCompleted();
    assertThat(server.renewals()).containsExactly(FIRST, FIRST);
  }
}
