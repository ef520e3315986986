package dev.rondo.etcd.companion.program.drill;

import dev.rondo.etcd.companion.activity.RecordedCall;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Sums up one client's calls from a moment on. Times are values of {@link System#nanoTime}. */
final class ClientTally {
  /** Younger calls are not worth reporting: a busy client always has some in flight. */
  private static final Duration OVERDUE = Duration.ofSeconds(1);

  private final long start;
  private final Map<String, Integer> overdue = new TreeMap<>();
  private final SlowCalls slowCalls = new SlowCalls();
  private long succeeded;
  private long failed;
  private long firstSuccess;
  private long lastSuccess;
  private long longestGap;
  private long longestCall;

  ClientTally(long start) {
    this.start = start;
    this.firstSuccess = start;
    this.lastSuccess = start;
  }

  /** Takes the calls in the order of their ends. */
  void addEnded(RecordedCall call) {
    measure(call);
    if (!call.isOk()) {
      failed++;
      return;
    }
    if (succeeded++ == 0) {
      firstSuccess = call.endNanos();
    }
    measureGap(call.endNanos());
    lastSuccess = call.endNanos();
  }

  /** Takes a call that has no response at the end of a fault. */
  void addWaiting(RecordedCall call) {
    if (call.endNanos() - call.startNanos() >= OVERDUE.toNanos()) {
      overdue.merge(call.method() + " at " + call.member(), 1, Integer::sum);
    }
  }

  /** Leaves out the time before the start, which belongs to an earlier fault. */
  void measure(RecordedCall call) {
    long end = call.endNanos();
    longestCall = Math.max(longestCall, Math.min(end - call.startNanos(), end - start));
  }

  /** Counts the time from the last success to {@code now} as a gap. */
  void measureGap(long now) {
    longestGap = Math.max(longestGap, now - lastSuccess);
  }

  boolean hasSucceededAfter(long nanos) {
    return lastSuccess - nanos > 0;
  }

  boolean hasSucceededFor(Duration time) {
    return lastSuccess - firstSuccess > time.toNanos();
  }

  boolean passes(DrillSettings settings) {
    return Math.max(longestGap, longestCall) <= settings.limit().toNanos()
        && failed <= settings.maxFailed()
        && !slowCalls.exceed(settings.maxSlowPercent());
  }

  SlowCalls slowCalls() {
    return slowCalls;
  }

  long succeeded() {
    return succeeded;
  }

  long failed() {
    return failed;
  }

  Duration longestGap() {
    return Duration.ofNanos(longestGap);
  }

  Duration longestCall() {
    return Duration.ofNanos(longestCall);
  }

  /** Returns entries such as {@code 2 Put at m0}. */
  List<String> stillWaiting() {
    return overdue.entrySet().stream().map(kind -> kind.getValue() + " " + kind.getKey()).toList();
  }
}
