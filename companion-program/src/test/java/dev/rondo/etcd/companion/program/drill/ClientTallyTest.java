package dev.rondo.etcd.companion.program.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.activity.RecordedCall;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClientTallyTest {
  private static final Duration LIMIT = Duration.ofSeconds(5);
  private static final DrillSettings SETTINGS =
      new DrillSettings(
          List.of(),
          Duration.ofSeconds(8),
          LIMIT,
          1,
          1,
          LIMIT,
          DrillSettings.DEFAULT_MAX_SLOW_PERCENT);

  private final ClientTally tally = new ClientTally(0);

  @Test
  void oneCallThatHangsFailsAClientWhoseOtherCallsSucceed() {
    for (int second = 0; second < 8; second++) {
      tally.addEnded(call(second, second + 1, "OK"));
    }
    assertThat(tally.passes(SETTINGS)).isTrue();

    tally.addWaiting(call(0, 8, "WAITING"));
    tally.addWaiting(call(8, 8, "WAITING"));
    tally.addEnded(call(0, 8, "OK"));

    assertThat(tally.longestGap()).hasSeconds(1);
    assertThat(tally.longestCall()).hasSeconds(8);
    assertThat(tally.stillWaiting()).containsExactly("1 Put at m0");
    assertThat(tally.passes(SETTINGS)).isFalse();
  }

  @Test
  void aClientThatNeverSucceedsAgainFails() {
    tally.addEnded(call(0, 1, "OK"));
    tally.addEnded(call(3, 4, "UNAVAILABLE"));

    tally.measureGap(TimeUnit.SECONDS.toNanos(7));

    assertThat(tally.longestGap()).hasSeconds(6);
    assertThat(tally.passes(SETTINGS)).isFalse();
  }

  @Test
  void aClientPassesWithUpToTheAllowedNumberOfFailedCalls() {
    tally.addEnded(call(0, 1, "CANCELLED"));
    assertThat(tally.passes(SETTINGS)).isTrue();

    tally.addEnded(call(1, 2, "UNAVAILABLE"));
    assertThat(tally.passes(SETTINGS)).isFalse();
  }

  @Test
  void theTimeBeforeAFaultDoesNotCount() {
    tally.addEnded(call(-20, 1, "OK"));

    assertThat(tally.longestCall()).hasSeconds(1);
  }

  @Test
  void aClientPassesWithUpToTheAllowedShareOfSlowCalls() {
    addCalls("Range", 3, 27);
    assertThat(tally.passes(SETTINGS)).isTrue();

    addCalls("Range", 1, 0);
    assertThat(tally.passes(SETTINGS)).isFalse();
  }

  @Test
  void manyQuickWritesDoNotHideSlowReads() {
    addCalls("Put", 0, 1000);
    addCalls("Range", 10, 20);

    assertThat(tally.slowCalls().describe()).contains("10 of 30 Range");
    assertThat(tally.passes(SETTINGS)).isFalse();
  }

  @Test
  void twoSlowCallsOfARareMethodNeitherFailAClientNorHideOthers() {
    addCalls("LeaseGrant", 2, 0);
    assertThat(tally.passes(SETTINGS)).isTrue();

    addCalls("Range", 3, 6);
    assertThat(tally.slowCalls().describe()).contains("3 of 9 Range");
    assertThat(tally.passes(SETTINGS)).isFalse();
  }

  private void addCalls(String method, int slow, int quick) {
    for (int i = 0; i < slow + quick; i++) {
      tally.slowCalls().add(method, i < slow);
    }
  }

  private static RecordedCall call(int startSecond, int endSecond, String status) {
    return new RecordedCall(
        "m0",
        "",
        "Put",
        TimeUnit.SECONDS.toNanos(startSecond),
        TimeUnit.SECONDS.toNanos(endSecond),
        status);
  }
}
