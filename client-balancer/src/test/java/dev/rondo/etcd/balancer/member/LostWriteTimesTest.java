package dev.rondo.etcd.balancer.member;

import static dev.rondo.etcd.balancer.health.Limits.TICK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.health.ClusterHealth;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.PendingWrite;
import dev.rondo.etcd.balancer.health.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.PickRequest;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import dev.rondo.etcd.testing.FakeTime;
import io.grpc.Status;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a write without a response counts as lost. Times are measured with the tick clock. */
class LostWriteTimesTest {
  private static final long NEVER = 10_000;

  private final FakeConnections fakes = new FakeConnections();
  private final FakeTime time = fakes.time;
  private final ClusterHealth context = fakes.newContext(this::check);
  private final EndpointConnection connection = FakeConnections.ready(new MemberHealth(context));
  private final EndpointConnection other = FakeConnections.ready(new MemberHealth(context));
  private final PendingWrite write = PendingWrite.lostAtAnyTime(0);
  private boolean hasQuorum = true;
  private int probeTicks = 1;
  private int probeEnd = -1;
  private int probes;
  private EndpointConnection probed = connection;

  private void check() {
    if (now() == probeEnd) {
      probed
          .health()
          .confirmations()
          .probeEnded(hasQuorum ? ProbeResult.ANSWERED : ProbeResult.REFUSED);
    }
    context.judge(Map.of(probed.health(), probed.state(/* isVoter= */ true, 0)));
    if (CallFailover.findLostWrites(connection, probed)) {
      probe(probed);
    }
  }

  private void probe(EndpointConnection probed) {
    if (now() >= probeEnd) {
      probed.health().confirmations().probeStarted();
      probes++;
      probeEnd = now() + probeTicks;
    }
  }

  private int now() {
    return connection.health().clock().now();
  }

  private CallAttempt send(PendingWrite pending) {
    var request = new PickRequest(RequiredMember.LEADER, 0, Set.of(), null, true);
    var attempt = new CallAttempt(request, CallAttempt.Kind.READ, pending, null);
    connection.start(attempt).outboundWireSize(100);
    return attempt;
  }

  private long millisUntilLost(PendingWrite pending) {
    int start = now();
    long millis = 0;
    while (!pending.isLost() && millis < NEVER) {
      time.advance(Duration.ofNanos(TICK));
      millis = Duration.ofNanos((now() - start) * TICK).toMillis();
    }
    return millis;
  }

  @ParameterizedTest
  @CsvSource({"0, 500", "1, 1700", "2, 6500", "1000, " + NEVER})
  void eachAttemptGetsMoreTime(int losses, long millis) {
    PendingWrite retry = PendingWrite.lostAtAnyTime(losses);

    send(retry);

    assertThat(millisUntilLost(retry)).isEqualTo(millis);
  }

  @Test
  void usesProbesOfAnotherMemberIfTheWritesConnectionIsDraining() {
    send(write);

    connection.drain(Status.UNAVAILABLE);
    probed = other;

    assertThat(millisUntilLost(write)).isEqualTo(500);
  }

  @Test
  void writesShareTheirTwoProbes() {
    for (int i = 0; i < 100; i++) {
      send(PendingWrite.lostAtAnyTime(0));
    }

    time.advance(Duration.ofSeconds(5));

    assertThat(probes).isEqualTo(2);
  }

  @Test
  void aWriteIsDeclaredLostOnlyShortlyAfterTheQuorumReturns() {
    hasQuorum = false;
    send(write);
    assertThat(millisUntilLost(write)).isEqualTo(NEVER);

    hasQuorum = true;

    assertThat(millisUntilLost(write)).isEqualTo(250);
  }

  @Test
  void aProbeThatBeganEarlierDoesNotCount() {
    probeTicks = 10;
    probe(connection);

    send(write);

    assertThat(millisUntilLost(write)).isEqualTo(3 * 500 + 150);
  }

  @Test
  void writesGetMoreTimeWhereCallsAreSlow() {
    for (int i = 0; i < 200; i++) {
      connection.health().calls(/* areWrites= */ false).add(Duration.ofSeconds(1).toNanos());
    }

    send(write);

    assertThat(millisUntilLost(write)).isBetween(2_500L, 3_000L);
  }

  @Test
  void largeRequestsGetTimeToArrive() {
    connection.health().liveness().uploads().start(125_000);

    send(write);

    assertThat(millisUntilLost(write)).isEqualTo(3_500);
  }

  @Test
  void aWriteGetsMoreTimeIfALaterUploadSharesItsConnection() {
    send(write);

    connection.health().liveness().uploads().start(125_000);

    assertThat(millisUntilLost(write)).isEqualTo(3_500);
  }

  @Test
  void aWriteWhoseResponseHasBegunIsNotLost() {
    send(write);
    connection.attempts().forEach(stream -> stream.inboundMessage(0));

    assertThat(millisUntilLost(write)).isEqualTo(NEVER);
  }

  @Test
  void aPlainWriteIsLostOnlyIfTheLeaderChangesWhileItIsInFlight() {
    PendingWrite plain = PendingWrite.lostWithLeaderOnly(0);
    connection.leaderChanged(true);
    send(plain);
    assertThat(millisUntilLost(plain)).isEqualTo(NEVER);
    assertThat(probes).isZero();

    connection.leaderChanged(true);

    assertThat(millisUntilLost(plain)).isEqualTo(750);
  }
}
