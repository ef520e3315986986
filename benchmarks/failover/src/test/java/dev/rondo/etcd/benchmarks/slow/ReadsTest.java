package dev.rondo.etcd.benchmarks.slow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import dev.rondo.etcd.benchmarks.faults.TimedCall.TimedCallEnd;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReadsTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void countsTheReadsThatEndInTheWindow() {
    var calls = List.of(read(0, 999, 1), read(0, 1000, 1), read(0, 2999, 2), read(2000, 3000, 2));

    var reads = Reads.between(SECOND, 3 * SECOND, calls);

    assertThat(reads.calls()).containsExactly(calls.get(1), calls.get(2));
    assertThat(reads.perSecond()).isEqualTo(1);
  }

  @Test
  void countsAFailedReadForTheTimesButNotForTheRate() {
    var failure = new TimedCall(CalledOperation.READ, 0, 0, SECOND / 2, 0, TimedCallEnd.FAILED);

    var reads = new Reads(List.of(read(0, 100, 1), failure), SECOND);

    assertThat(reads.perSecond()).isEqualTo(1);
    assertThat(reads.failed()).isEqualTo(1);
    assertThat(reads.mean()).isEqualTo(300);
  }

  @Test
  void findsPercentilesInFractionsOfAMillisecond() {
    var reads = taking(IntStream.range(0, 200).mapToDouble(i -> (200 - i) / 4.0).toArray());

    assertThat(reads.percentile(50)).isEqualTo(25);
    assertThat(reads.percentile(99)).isEqualTo(49.5);
  }

  @Test
  void takesForeverIfNoReadEnds() {
    var reads = taking();

    assertThat(reads.perSecond()).isZero();
    assertThat(reads.mean()).isInfinite();
    assertThat(reads.percentile(99)).isInfinite();
  }

  @Test
  void comparesAFaultWithTheTimeBeforeAndAfterIt() {
    var healthy = taking(1, 1, 1).plus(taking(1, 1, 1, 1, 2));
    var slow = new Reads(List.of(read(0, 1, 1), read(0, 30, 2)), SECOND);

    assertThat(SlowFigures.of(healthy, slow, 2)).isEqualTo(new SlowFigures(4, 0.5, 2, 30, 0.5, 0));
  }

  @Test
  void comparesAllEndpointsWithTheBestOneEvenIfItIsNotTheNearest() {
    var singles = List.of(taking(4), taking(2), taking(32));

    assertThat(DistanceFigures.of(taking(2, 4, 30), singles))
        .isEqualTo(new DistanceFigures(List.of(4.0, 2.0, 32.0), 12, 6, 2, 0));
  }

  /** Returns the reads of one second. */
  private static Reads taking(double... millis) {
    return new Reads(DoubleStream.of(millis).mapToObj(end -> read(0, end, 1)).toList(), SECOND);
  }

  private static TimedCall read(double startMillis, double endMillis, long member) {
    long start = Math.round(startMillis * 1e6);
    long end = Math.round(endMillis * 1e6);
    return new TimedCall(CalledOperation.READ, 0, start, end, member, TimedCallEnd.SUCCEEDED);
  }
}
