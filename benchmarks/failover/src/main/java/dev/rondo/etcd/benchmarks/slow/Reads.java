package dev.rondo.etcd.benchmarks.slow;

import dev.rondo.etcd.benchmarks.faults.TimedCall;
import java.util.ArrayList;
import java.util.List;

/**
 * The reads of one client that ended within some time. The times of reads are in milliseconds, and
 * include those that failed. If no read ended at all, they are infinite.
 */
record Reads(List<TimedCall> calls, long nanos) {
  /** Returns the calls that ended in a window, whose bounds are values of {@code nanoTime}. */
  static Reads between(long begin, long end, List<TimedCall> all) {
    return new Reads(
        all.stream().filter(call -> call.end() - begin >= 0 && call.end() - end < 0).toList(),
        end - begin);
  }

  /** Returns the reads of both windows. */
  Reads plus(Reads other) {
    List<TimedCall> both = new ArrayList<>(calls);
    both.addAll(other.calls);
    return new Reads(both, nanos + other.nanos);
  }

  /** Returns the successful reads per second. */
  double perSecond() {
    return (calls.size() - failed()) * 1e9 / nanos;
  }

  long failed() {
    return calls.stream().filter(call -> !call.hasSucceeded()).count();
  }

  /** Returns the share of the reads that this member answered. */
  double shareOf(long member) {
    return calls.stream().filter(call -> call.member() == member).count()
        / (double) Math.max(1, calls.size());
  }

  double mean() {
    return calls.stream().mapToDouble(Reads::millis).average().orElse(Double.POSITIVE_INFINITY);
  }

  /** Returns the least time that this many of a hundred reads did not exceed. */
  double percentile(int percent) {
    double[] sorted = calls.stream().mapToDouble(Reads::millis).sorted().toArray();
    return sorted.length == 0
        ? Double.POSITIVE_INFINITY
        : sorted[(sorted.length * percent + 99) / 100 - 1];
  }

  private static double millis(TimedCall call) {
    return (call.end() - call.start()) / 1e6;
  }
}
