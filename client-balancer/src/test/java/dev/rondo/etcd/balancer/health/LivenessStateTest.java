package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.LivenessState.LivenessAction.DISCONNECT;
import static dev.rondo.etcd.balancer.health.LivenessState.LivenessAction.NONE;
import static dev.rondo.etcd.balancer.health.LivenessState.LivenessAction.PROBE;
import static dev.rondo.etcd.balancer.health.LivenessState.LivenessAction.PROBE_OTHERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.limits.LivenessSettings;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests when a connection is probed, and when it is disconnected. */
class LivenessStateTest {
  private final LivenessState liveness =
      new LivenessState(new LivenessSettings(Duration.ofMillis(250), Duration.ofMillis(150)));

  private LivenessState.LivenessAction silentWithCalls(boolean isDataReceivedElsewhere) {
    return liveness.tick(false, true, isDataReceivedElsewhere, true, 0);
  }

  private void untilProbed() {
    for (int i = 0; i < 4; i++) {
      assertThat(silentWithCalls(false)).isEqualTo(NONE);
    }
    assertThat(silentWithCalls(false)).isEqualTo(PROBE);
    liveness.probeStarted();
  }

  @Test
  void asksAfterTheThresholdAndGivesUpAfterTheProbeWhereOthersAnswer() {
    untilProbed();

    assertThat(silentWithCalls(true)).isEqualTo(PROBE_OTHERS);
    assertThat(silentWithCalls(false)).isEqualTo(NONE);
    assertThat(silentWithCalls(false)).isEqualTo(DISCONNECT);
  }

  @Test
  void waitsThreeSecondsWhereNobodyAnswers() {
    untilProbed();

    assertThat(silentWithCalls(false)).isEqualTo(PROBE_OTHERS);
    for (int i = 0; i < 58; i++) {
      assertThat(silentWithCalls(false)).isEqualTo(NONE);
    }
    assertThat(silentWithCalls(false)).isEqualTo(DISCONNECT);
  }

  @Test
  void waitsForAsLongAsItsEventLoopWasStalled() {
    untilProbed();
    assertThat(silentWithCalls(true)).isEqualTo(PROBE_OTHERS);

    for (int i = 0; i < 20; i++) {
      liveness.observeEventLoop(true);
      assertThat(silentWithCalls(true)).isEqualTo(NONE);
    }

    assertThat(liveness.isSuspect()).isTrue();
    assertThat(silentWithCalls(true)).isEqualTo(NONE);
    assertThat(silentWithCalls(true)).isEqualTo(DISCONNECT);
  }

  @Test
  void waitsThreeSecondsForAnEventLoopThatStaysBlocked() {
    untilProbed();
    assertThat(silentWithCalls(true)).isEqualTo(PROBE_OTHERS);

    for (int i = 0; i < 58; i++) {
      liveness.observeEventLoop(true);
      assertThat(silentWithCalls(true)).isEqualTo(NONE);
    }

    liveness.observeEventLoop(true);
    assertThat(silentWithCalls(true)).isEqualTo(DISCONNECT);
  }

  @Test
  void isOvertakenAtTheDisconnectWhereOthersAnswer() {
    untilProbed();
    silentWithCalls(true);
    silentWithCalls(false);
    assertThat(liveness.isOvertaken()).isFalse();

    assertThat(silentWithCalls(false)).isEqualTo(DISCONNECT);

    assertThat(liveness.isOvertaken()).isTrue();
  }

  @Test
  void getsItsTimeAgainIfAnotherMemberIsFirstAfterAStall() {
    LivenessState stalled = new LivenessState(LivenessSettings.DEFAULT);
    stalled.probeStarted();
    for (int i = 0; i < 200; i++) {
      stalled.tick(false, true, false, true, 0);
    }

    for (int i = 0; i < 8; i++) {
      stalled.tick(false, true, true, true, 0);
      assertThat(stalled.isOvertaken()).isFalse();
    }
    stalled.tick(false, true, true, true, 0);

    assertThat(stalled.isOvertaken()).isTrue();
  }

  @Test
  void countsOnlyAnswersOfOthersSinceTheProbe() {
    for (int i = 0; i < 4; i++) {
      silentWithCalls(true);
    }
    assertThat(silentWithCalls(true)).isEqualTo(PROBE);
    liveness.probeStarted();

    assertThat(silentWithCalls(false)).isEqualTo(PROBE_OTHERS);
    for (int i = 0; i < 58; i++) {
      assertThat(silentWithCalls(false)).isEqualTo(NONE);
    }
  }

  @Test
  void beginsAnewWheneverAnythingIsHeard() {
    untilProbed();
    silentWithCalls(true);

    assertThat(liveness.tick(true, true, true, true, 0)).isEqualTo(NONE);

    untilProbed();
  }

  @Test
  void waitsForTheAnswerEvenIfThoseWhoWaitedWentElsewhere() {
    untilProbed();
    liveness.tick(false, false, true, true, 0);
    liveness.tick(false, false, true, true, 0);

    assertThat(liveness.tick(false, false, true, true, 0)).isEqualTo(DISCONNECT);
  }

  @Test
  void forgetsTheSilenceBeforeACall() {
    for (int i = 0; i < 4; i++) {
      silentWithCalls(true);
    }
    liveness.tick(false, false, true, true, 0);

    untilProbed();
  }

  @Test
  void givesADistantMemberTwoRoundTripsToAnswer() {
    liveness.observeRoundTrip(Duration.ofMillis(300));
    for (int i = 0; i < 11; i++) { // nor is it probed before it could respond
      assertThat(silentWithCalls(true)).isEqualTo(NONE);
    }
    assertThat(silentWithCalls(true)).isEqualTo(PROBE);
    liveness.probeStarted();

    assertThat(silentWithCalls(true)).isEqualTo(PROBE_OTHERS);
    for (int i = 0; i < 10; i++) {
      assertThat(silentWithCalls(true)).isEqualTo(NONE);
    }
    assertThat(silentWithCalls(true)).isEqualTo(DISCONNECT);
  }

  @Test
  void suspectsAMemberThatLetsAProbeWaitWhileAnotherOneResponds() {
    untilProbed();

    silentWithCalls(true);
    assertThat(liveness.isSuspect()).isFalse();
    silentWithCalls(false);
    assertThat(liveness.isSuspect()).isTrue();
    liveness.tick(true, true, true, true, 0);
    assertThat(liveness.isSuspect()).isFalse();
  }

  @Test
  void aMemberThatIsOnlyComparedHasItsTimeOnceACallWaits() {
    liveness.comparisonStarted();
    for (int i = 0; i < 20; i++) {
      assertThat(liveness.tick(false, false, true, true, 0)).isEqualTo(NONE);
      assertThat(liveness.tryStartHealthCheck()).isFalse();
    }

    assertThat(silentWithCalls(true)).isEqualTo(NONE);
    assertThat(liveness.tryStartHealthCheck()).isTrue();
    assertThat(silentWithCalls(true)).isEqualTo(NONE);
    assertThat(silentWithCalls(true)).isEqualTo(DISCONNECT);
  }

  @Test
  void suspectsNobodyWhileAllAreSilent() {
    untilProbed();

    for (int i = 0; i < 50; i++) {
      silentWithCalls(false);
      assertThat(liveness.isSuspect()).isFalse();
    }
  }

  @Test
  void givesADistantMemberThreeOfItsShortestRoundTripsBeforeItIsSuspect() {
    LivenessState distant = new LivenessState(LivenessSettings.DEFAULT);
    distant.observeRoundTrip(Duration.ofMillis(900));
    distant.observeRoundTrip(Duration.ofMillis(100));
    distant.observeRoundTrip(Duration.ofMillis(200));
    distant.probeStarted();

    for (int i = 0; i < 5; i++) {
      distant.tick(false, true, true, true, 0);
      assertThat(distant.isSuspect()).isFalse();
    }
    distant.tick(false, true, true, true, 0);
    assertThat(distant.isSuspect()).isTrue();
  }

  @Test
  void waitsLongerWhileALargeRequestIsOnItsWay() {
    untilProbed();
    liveness.tick(false, true, true, true, 20);

    for (int i = 0; i < 21; i++) { // even after the request was cancelled
      assertThat(silentWithCalls(true)).isEqualTo(i % 4 == 3 ? PROBE_OTHERS : NONE);
    }
    assertThat(silentWithCalls(true)).isEqualTo(DISCONNECT);
  }

  @Test
  void requestsBehindTheProbeEarnNoTime() {
    untilProbed();
    liveness.tick(false, true, true, true, 0);

    liveness.tick(false, true, true, true, 20);

    assertThat(liveness.tick(false, true, true, true, 40)).isEqualTo(DISCONNECT);
  }

  @Test
  void roundTripsAreRoundedUpToWholeTicks() {
    liveness.observeRoundTrip(Duration.ofMillis(49));

    assertThat(liveness.promptTicks()).isEqualTo(3);
  }
}
