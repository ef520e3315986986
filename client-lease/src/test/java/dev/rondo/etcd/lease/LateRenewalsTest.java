package dev.rondo.etcd.lease;

import static dev.rondo.etcd.lease.RenewerFixture.DUE;
import static dev.rondo.etcd.lease.RenewerFixture.LEASE;
import static dev.rondo.etcd.lease.RenewerFixture.OTHER;
import static dev.rondo.etcd.lease.RenewerFixture.TICK;
import static dev.rondo.etcd.lease.RenewerFixture.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.LeaseId;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests that the client keeps renewing every lease when responses are late, or when renewals move
 * between streams.
 */
class LateRenewalsTest {
  private static final Duration SHORT_TTL = Duration.ofSeconds(3);

  @Test
  void aLeaseThatAProxyHasSkippedIsRenewedInTime() {
    var given = new RenewerFixture();
    given.keep(LEASE);
    given.advance(TICK);
    given.keep(OTHER);
    given.server.silence();
    given.advance(DUE);
    given.server.stream().answer(OTHER, TTL.toSeconds());
    given.server.silent.clear();

    given.advance(TTL);

    assertThat(given.heard).doesNotContain(LeaseState.EXPIRED_UNCONFIRMED);
  }

  @Test
  void aRetryThatJustMissesAProxyResponseDoesNotPutTheLeaseAtRisk() {
    var given = behindAProxy();
    given.advance(Duration.ofMillis(1_001));
    var stream = given.server.stream();
    assertThat(stream.requests).as("a renewal and its repetition").hasSize(2);
    stream.answer(stream.requests.remove(0), SHORT_TTL.toSeconds());

    answerAllAfter(given, 999);
    answerAllAfter(given, 1_500);

    assertThat(given.heard).isEmpty();
  }

  @Test
  void aProxyThatAnswersPromptlyOnceStillGetsEarlyRenewals() {
    var given = behindAProxy();
    answerAllAfter(given, 800);

    answerAllAfter(given, 1_000);
    answerAllAfter(given, 1_500);

    assertThat(given.heard).isEmpty();
  }

  /**
   * Returns a fixture with a short-TTL lease whose first renewal has just been answered late, as
   * happens behind a proxy.
   */
  private static RenewerFixture behindAProxy() {
    var given = new RenewerFixture();
    given.keep(LEASE, SHORT_TTL);
    given.server.silence();
    answerAllAfter(given, 1_400);
    return given;
  }

  private static void answerAllAfter(RenewerFixture given, long millis) {
    given.advance(Duration.ofMillis(millis));
    var stream = given.server.stream();
    stream.requests.forEach(id -> stream.answer(id, SHORT_TTL.toSeconds()));
    stream.requests.clear();
    given.run();
  }

  @Test
  void allLeasesRecoverAfterRandomLateResponsesAndStreamFailures() {
    for (int seed = 1; seed <= 500; seed++) {
      var given = new RenewerFixture();
      var random = new Random(seed);
      List<KeptLeaseHandle> leases =
          LongStream.rangeClosed(1, 4).mapToObj(id -> given.keep(LeaseId.of(id))).toList();
      given.server.silence();
      for (int step = 0; step < 40; step++) {
        given.advance(Duration.ofMillis(random.nextInt(1_500)));
        answerOrEndAStream(given.server, random);
      }

      given.server.silent.clear();
      given.advance(TTL.multipliedBy(3));

      assertThat(leases).as("seed %d", seed).allMatch(KeptLeaseHandle::isAlive);
      given.renewer.close();
      assertThat(given.server.open()).as("seed %d", seed).isEmpty();
    }
  }

  private static void answerOrEndAStream(FakeLeaseServer server, Random random) {
    if (server.open().isEmpty()) {
      return;
    }
    var stream = server.open().get(random.nextInt(server.open().size()));
    if (random.nextInt(8) == 0) {
      stream.end(
          FakeLeaseServer.failure(
              random.nextBoolean() ? Code.UNAVAILABLE : Code.PERMISSION_DENIED));
    } else if (!stream.requests.isEmpty()) {
      stream.answer(
          stream.requests.remove(random.nextInt(stream.requests.size())), TTL.toSeconds());
    }
  }
}
