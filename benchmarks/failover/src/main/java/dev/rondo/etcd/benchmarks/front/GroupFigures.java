package dev.rondo.etcd.benchmarks.front;

import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.benchmarks.late.Lateness;
import java.util.List;
import java.util.Locale;

/** What the clients of one contestant behind one front have seen of a fault. */
record GroupFigures(
    LongestCall reads,
    LongestCall writes,
    Lateness events,
    int lostLeases,
    int lostLocks,
    LongestCall firstReads) {
  /** The longest of some calls, whether it failed or not, and how many failed. */
  record LongestCall(int calls, long longestNanos, long failed) {
    static LongestCall of(List<TimedCall> calls) {
      return new LongestCall(
          calls.size(),
          calls.stream().mapToLong(call -> call.end() - call.start()).max().orElse(0),
          calls.stream().filter(call -> !call.hasSucceeded()).count());
    }

    LongestCall plus(LongestCall other) {
      return new LongestCall(
          calls + other.calls, Math.max(longestNanos, other.longestNanos), failed + other.failed);
    }

    String cell() {
      if (calls == 0) {
        return "-";
      }
      String time = String.format(Locale.ROOT, "%.2f", longestNanos / 1e9);
      return failed == 0 ? time : time + " (" + failed + ")";
    }
  }

  long longestCallNanos() {
    return reads.plus(writes).longestNanos();
  }

  /** Returns the figures of two rounds: the longer times, and the sums of the counts. */
  GroupFigures plus(GroupFigures other) {
    return new GroupFigures(
        reads.plus(other.reads),
        writes.plus(other.writes),
        events.worst(other.events),
        lostLeases + other.lostLeases,
        lostLocks + other.lostLocks,
        firstReads.plus(other.firstReads));
  }
}
