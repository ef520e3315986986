package dev.rondo.etcd.balancer.member;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.health.ClusterHealth;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.MemberLatency;
import dev.rondo.etcd.balancer.health.ReadPath;
import dev.rondo.etcd.balancer.health.TimedProbe;
import dev.rondo.etcd.balancer.health.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.PickRequest;
import dev.rondo.etcd.balancer.transport.RequiredMember;
import dev.rondo.etcd.testing.FakeTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests when the client compares the latency of its members. Each member answers probes after the
 * delay that the test has set for it.
 */
class SlowMemberDetectorTest {
  private final FakeConnections fakes = new FakeConnections();
  private final FakeTime time = fakes.time;
  private final ClusterHealth context = fakes.newContext(() -> {});
  private final EndpointConnection a = FakeConnections.ready(new MemberHealth(context));
  private final EndpointConnection b = FakeConnections.ready(new MemberHealth(context));
  private final EndpointConnection c = FakeConnections.ready(new MemberHealth(context));
  private final Map<EndpointConnection, Integer> delays = new HashMap<>(); // in milliseconds
  private final SlowMemberDetector detector =
      new SlowMemberDetector(
          ReadPath.QUORUM, fakes.timers.scheduler(), () -> 0, this::probe, () -> {});
  private final SlowMemberDetector local =
      new SlowMemberDetector(
          ReadPath.LOCAL, fakes.timers.scheduler(), () -> 0, this::probe, () -> {});
  private int probes;
  private @Nullable Timer nextStep;

  @BeforeEach
  void connect() {
    detector.update(List.of(a, b, c));
    step();
  }

  /** Runs the detector's steps on time, as the probe schedule does. */
  private void step() {
    Timer.stop(nextStep);
    long sleep = Math.min(detector.stepIfDue(), local.stepIfDue());
    nextStep = sleep == ProbeSchedule.NEVER ? null : fakes.timers.schedule(this::step, sleep);
  }

  private void probe(EndpointConnection connection, ReadPath path) {
    probes++;
    TimedProbe probe = connection.health().latency(path).newProbe(time.nanoTime());
    fakes.timers.schedule(
        () -> probe.ended(time.nanoTime(), ProbeResult.ANSWERED),
        ofMillis(delays.getOrDefault(connection, 1)));
  }

  private static MemberLatency latency(EndpointConnection connection) {
    return connection.health().latency(ReadPath.QUORUM);
  }

  private void read(int count) {
    for (int i = 0; i < count; i++) {
      latency(c).readCompleted(ofMillis(1).toNanos());
      detector.readCompleted();
    }
    detector.check(/* isReadLate= */ false);
    step();
  }

  private void lateRead() {
    detector.check(/* isReadLate= */ true);
    step();
  }

  private int probesDuring(Duration length, Runnable everyTenMillis) {
    int before = probes;
    for (long i = 0; i < length.toMillis() / 10; i++) {
      everyTenMillis.run();
      time.advance(ofMillis(10));
    }
    return probes - before;
  }

  private void makeSlow(EndpointConnection connection) {
    delays.put(connection, 20);
    lateRead();
    time.advance(ofMillis(200));
    assertThat(latency(connection).isSlow()).isTrue();
  }

  @Test
  void slowReadsStartThreeComparisonsPerSecondWhileReadsRefillTheBudget() {
    int sent =
        probesDuring(
            ofMillis(3_200),
            () -> {
              read(100);
              lateRead();
            });

    assertThat(sent).isEqualTo(3 * 10);
  }

  @Test
  void falseAlarmsAreThreeSecondsApartIfNoReadsRefillTheBudget() {
    assertThat(probesDuring(ofSeconds(9), this::lateRead)).isEqualTo(3 * 3);
  }

  @ParameterizedTest
  @CsvSource({"0, true", "2000, false"})
  void onlyAShortLivedVerdictIsChargedToTheBudget(int millis, boolean isPaid) {
    makeSlow(a);
    time.advance(ofMillis(millis));

    delays.clear();
    time.advance(ofSeconds(2));

    assertThat(List.of(a, b, c)).noneMatch(member -> latency(member).isSlow());
    assertThat(detector.budget().tokens() < 0).isEqualTo(isPaid);
  }

  @Test
  void aFalseAlarmWithManyProbesDelaysTheNextComparisonLonger() {
    makeSlow(a);
    delays.clear();
    time.advance(ofSeconds(1));

    assertThat(probesDuring(ofSeconds(13), this::lateRead)).isZero();
    assertThat(probesDuring(ofSeconds(3), this::lateRead)).isPositive();
  }

  @Test
  void aNewVerdictIsCheckedSoonerThanAnOldOne() {
    makeSlow(a);

    int early = probesDuring(ofMillis(800), () -> {});
    time.advance(ofSeconds(5));

    assertThat(early).isEqualTo(3 * 3);
    assertThat(probesDuring(ofSeconds(10), () -> read(20))).isEqualTo(3 * 10);
  }

  @Test
  void withoutReadsTheComparisonIntervalDoublesUpToAMinute() {
    makeSlow(a);
    time.advance(ofSeconds(1));

    assertThat(probesDuring(ofSeconds(70), () -> {})).isEqualTo(3 * 6);
    assertThat(probesDuring(Duration.ofMinutes(3), () -> {})).isEqualTo(3 * 3);
  }

  @Test
  void aRecoveredMemberBecomesTheBaselineForTheOthers() {
    makeSlow(a);
    time.advance(ofSeconds(2));

    delays.putAll(Map.of(a, 1, b, 20, c, 20));
    time.advance(ofSeconds(2));

    assertThat(Stream.of(a, b, c).filter(each -> latency(each).isSlow())).containsExactly(b, c);
  }

  @Test
  void theFastestMemberLosesItsSlowVerdictIfOnlySlowMembersRemain() {
    delays.put(b, 24);
    makeSlow(a);

    detector.update(List.of(a, b));

    assertThat(Stream.of(a, b).filter(each -> latency(each).isSlow())).containsExactly(b);
  }

  @Test
  void aMemberThatNoLongerServesLosesItsVerdict() {
    makeSlow(a);

    detector.update(List.of(b, c));

    assertThat(latency(a).isSlow()).isFalse();
  }

  @Test
  void probesThatQueueBehindALargeRequestChangeNoVerdict() {
    var request = new PickRequest(RequiredMember.LEADER, 0, Set.of(), null, true);
    a.start(new CallAttempt(request, CallAttempt.Kind.WRITE, null, null)).outboundWireSize(1 << 20);
    delays.put(a, 20);

    probesDuring(ofSeconds(2), this::lateRead);

    assertThat(List.of(a, b, c)).noneMatch(member -> latency(member).isSlow());
  }

  @Test
  void theFirstReadComparesNewMembersIfOneIsDistant() {
    delays.put(a, 20);

    local.update(List.of(a, b, c));
    local.update(List.of(b, c));
    local.update(List.of(a, b, c)); // after a reconnect, the distances are always compared
    step();
    time.advance(ofSeconds(1));
    assertThat(latency(a).isSlow()).isFalse();

    read(1);
    time.advance(ofMillis(200));

    assertThat(latency(a).isSlow()).isTrue();
  }

  @Test
  void withAnOverdrawnBudgetANewVerdictIsCheckedLikeAnOldOne() {
    detector.budget().spend(1);
    time.advance(ofSeconds(3));
    makeSlow(a);

    assertThat(probesDuring(ofMillis(700), () -> {})).isZero();
  }
}
