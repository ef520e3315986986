package dev.rondo.etcd.benchmarks.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartyResultTest {
  private static final long SECOND = 1_000_000_000;
  private static final List<Long> WRITES = List.of(0L, SECOND, 2 * SECOND);

  /** Member 7 is faulty from 3 s to 6 s, and serves again at 7 s. */
  private static final RoundTimeline TIMELINE =
      new RoundTimeline(
          new TimeSpan(0, 3 * SECOND),
          new TimeSpan(3 * SECOND, 6 * SECOND),
          7,
          7 * SECOND,
          9 * SECOND);

  @Test
  void countsTheCallsFromTheFaultToTheEndOfTheRound() {
    PartyResult result =
        evaluate(write(0, 2, 0), write(2, 5, 0), write(4, 5, 8), write(8, 18, 0), write(10, 30, 0));

    assertThat(result.writes()).isEqualTo(new PartyResult.CallTally(3, 2, 2, 10));
    assertThat(result.longestCall()).isEqualTo(10);
  }

  @Test
  void comparesTheRatesWithoutTheFirstSecondOfEachPart() {
    PartyResult result =
        evaluate(
            write(0, 0, 7),
            write(1, 1, 7),
            write(2, 2, 7),
            write(3, 3, 8),
            write(4, 4, 8),
            write(5, 5, 0));

    assertThat(result.rate()).isEqualTo(0.5);
  }

  @Test
  void usedAgainIsTheTimeUntilTheFirstResponseOfTheRecoveredMember() {
    assertThat(evaluate(write(3, 3, 7), write(7, 7, 8), write(9, 9, 7)).usedAgain()).isEqualTo(2);
    assertThat(evaluate(write(3, 3, 7), write(7, 7, 8)).usedAgain()).isInfinite();
  }

  @Test
  void aMissingEventCountsAsLateUntilTheEndOfTheRound() {
    List<String> heard = List.of("0 5 0", "1 5 0", "0 1000000005 1", "0 2000000005 2");

    assertThat(Lateness.of(heard, WRITES, 1, 9 * SECOND)).isEqualTo(new Lateness(8, 0));
  }

  @Test
  void aGapInTheEventsIsReported() {
    assertThat(Lateness.of(List.of("0 5 0", "0 2500000000 2"), WRITES, 1, 9 * SECOND))
        .isEqualTo(new Lateness(0.5, 1));
  }

  private static PartyResult evaluate(TimedCall... calls) {
    return PartyResult.of(
        TIMELINE,
        List.of(calls),
        List.of(),
        new Lateness(0, 0),
        new PartyResult.KeyCounts(0, 0, 0, 0));
  }

  private static TimedCall write(int due, int end, long member) {
    return new TimedCall(CalledOperation.WRITE, due * SECOND, end * SECOND, member);
  }
}
