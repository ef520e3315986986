package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;

/**
 * What the clients of one {@link Party} have seen of a round. Times are in seconds. A figure is NaN
 * if no client had the role for it.
 *
 * @param rate the successful calls per second in the fault, relative to those before it
 * @param healthyP99 the 99th percentile of the reads before the fault
 * @param faultyP99 the same in the fault
 * @param faultyMean the mean of the reads in the fault
 * @param usedAgain from when the faulty member served again until it responded to a caller;
 *     infinite if it did not
 */
record PartyResult(
    CallTally reads,
    CallTally writes,
    double rate,
    double healthyP99,
    double faultyP99,
    double faultyMean,
    double usedAgain,
    CallTally firstReads,
    Lateness events,
    KeyCounts keys) {
  /**
   * Some calls: how many there were, failed, and took over a second, and the longest, whether it
   * failed or not.
   */
  record CallTally(int all, long failed, long slow, double longest) {
    static CallTally of(List<TimedCall> calls) {
      return new CallTally(
          calls.size(),
          calls.stream().filter(call -> !call.hasSucceeded()).count(),
          calls.stream().filter(call -> call.seconds() > 1).count(),
          calls.stream().mapToDouble(TimedCall::seconds).max().orElse(Double.NaN));
    }
  }

  /** What the keys in etcd show after a round. Each holder had one lease and one lock. */
  record KeyCounts(int holders, long lostLeases, long lostLocks, long appliedTwice) {}

  /** Evaluates a round. The calls count that were under way or due from the first fault on. */
  static PartyResult of(
      RoundTimeline timeline,
      List<TimedCall> calls,
      List<TimedCall> firstReads,
      Lateness events,
      KeyCounts keys) {
    List<TimedCall> affected =
        only(
            calls,
            call -> call.end() >= timeline.faulty().begin() && call.start() <= timeline.end());
    TimeSpan healthy = timeline.healthy().settled();
    TimeSpan faulty = timeline.faulty().settled();
    return new PartyResult(
        CallTally.of(only(affected, call -> call.operation() != CalledOperation.WRITE)),
        CallTally.of(only(affected, call -> call.operation() == CalledOperation.WRITE)),
        perSecond(calls, faulty) / perSecond(calls, healthy),
        p99(readTimes(calls, healthy)),
        p99(readTimes(calls, faulty)),
        DoubleStream.of(readTimes(calls, faulty)).average().orElse(Double.NaN),
        usedAgain(affected, timeline),
        CallTally.of(firstReads),
        events,
        keys);
  }

  private static List<TimedCall> only(List<TimedCall> calls, Predicate<TimedCall> wanted) {
    return calls.stream().filter(wanted).toList();
  }

  private static double perSecond(List<TimedCall> calls, TimeSpan span) {
    return only(calls, call -> call.hasSucceeded() && span.contains(call.end())).size()
        / span.seconds();
  }

  /**
   * Returns the sorted times of the reads that were due in a span, also of those that outlasted it.
   */
  private static double[] readTimes(List<TimedCall> calls, TimeSpan span) {
    return calls.stream()
        .filter(call -> call.operation() != CalledOperation.WRITE && span.contains(call.start()))
        .mapToDouble(TimedCall::seconds)
        .sorted()
        .toArray();
  }

  private static double p99(double[] sorted) {
    return sorted.length == 0 ? Double.NaN : sorted[(sorted.length * 99 + 99) / 100 - 1];
  }

  private static double usedAgain(List<TimedCall> calls, RoundTimeline timeline) {
    if (calls.isEmpty() || timeline.member() == 0) {
      return Double.NaN;
    }
    return calls.stream()
        .filter(call -> call.member() == timeline.member() && call.end() >= timeline.servingAgain())
        .mapToDouble(call -> (call.end() - timeline.servingAgain()) / 1e9)
        .min()
        .orElse(Double.POSITIVE_INFINITY);
  }

  double longestCall() {
    return DoubleStream.of(reads.longest, writes.longest)
        .filter(time -> !Double.isNaN(time))
        .max()
        .orElse(Double.NaN);
  }
}
