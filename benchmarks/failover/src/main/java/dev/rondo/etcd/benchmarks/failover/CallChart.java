package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.benchmarks.faults.TimedCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Draws the calls around a frozen leader as SVG: a lane for each client, a mark for each call. */
final class CallChart {
  /** The time that is shown before and after the fault. */
  private static final Duration MARGIN = Duration.ofSeconds(3);

  private static final Duration LONG_WAIT = Duration.ofMillis(500);
  private static final int LEFT = 56;
  private static final int WIDTH = 688;
  private static final int TOP = 30;
  private static final int LANE_HEIGHT = 100;
  private static final int BASELINE = 92; // of 1 ms, within a lane
  private static final int DECADE_HEIGHT = 15;

  private final long frozen;
  private final long resumed;
  private final long from;
  private final long until;
  private final List<String> lanes = new ArrayList<>();

  /** Takes values of {@link System#nanoTime}. */
  CallChart(long frozen, long resumed) {
    this.frozen = frozen;
    this.resumed = resumed;
    this.from = frozen - MARGIN.toNanos();
    this.until = resumed + MARGIN.toNanos();
  }

  void addLane(String client, List<TimedCall> calls) {
    StringBuilder dots = new StringBuilder();
    StringBuilder trouble = new StringBuilder();
    for (TimedCall call : calls) {
      long nanos = call.end() - call.start();
      if (call.end() < from || call.start() > until) {
        continue;
      }
      String moveToEnd = "M" + x(call.end()) + " " + y(nanos);
      if (nanos > LONG_WAIT.toNanos()) {
        trouble.append(moveToEnd).append('H').append(x(call.start()));
      }
      if (call.hasSucceeded()) {
        dots.append(moveToEnd).append("h.1");
      } else {
        trouble.append(moveToEnd).append("m-4 -4l8 8m0 -8l-8 8");
      }
    }
    long succeeded = calls.stream().filter(this::hasSucceededWhileFrozen).count();
    lanes.add(
        String.format(
            Locale.ROOT,
            """
      <g transform="translate(0 %d)">
      <text class="name" x="56" y="20">%s</text>
      <text class="middle" x="400" y="20">%d calls succeed meanwhile</text>
      <text class="scale" x="48" y="51">1 s</text><text class="scale" x="48" y="96">1 ms</text>
      <path class="grid" d="M56 47h688M56 92h688"/>
      <path class="bad" d="%s"/>
      <path class="ok" d="%s"/>
      </g>
      """,
            bottom(),
            client,
            succeeded,
            trouble,
            dots));
  }

  private boolean hasSucceededWhileFrozen(TimedCall call) {
    return call.hasSucceeded() && call.start() > frozen && call.end() < resumed;
  }

  /** The picture has its own background, because the page's theme may differ from the system's. */
  String toSvg() {
    return String.format(
        Locale.ROOT,
        """
      <svg xmlns="http://www.w3.org/2000/svg" width="760" viewBox="0 0 760 %d" role="img">
      <title>The calls of each client while the leader of three etcd members is frozen</title>
      <style>
      text{font:14px sans-serif;fill:#1f2328}.name{font-weight:bold}
      .middle{text-anchor:middle}.scale{font-size:11px;text-anchor:end}
      path{fill:none;stroke-linecap:round}.grid{stroke:#888;opacity:.3}
      .page{fill:#fff}.frozen{fill:#888;opacity:.18}
      .ok{stroke:#0072b2;stroke-width:3.5}.bad{stroke:#d55e00;stroke-width:1.5}
      @media(prefers-color-scheme:dark){
      .page{fill:#0d1117}text{fill:#e6edf3}.ok{stroke:#56b4e9}.bad{stroke:#f08a3c}}
      </style>
      <rect class="page" width="100%%" height="100%%" rx="6"/>
      <rect class="frozen" x="%d" y="6" width="%d" height="%d"/>
      <text class="name middle" x="400" y="23">etcd's leader is frozen for %d s</text>
      %s<g transform="translate(56 %d)">
      <path class="ok" d="M4 -5h.1"/><text x="14">a call: the higher, the slower</text>
      <path class="bad" d="M260 -5h24"/><text x="292">a call that waits</text>
      <path class="bad" d="M450 -9l8 8m0 -8l-8 8"/><text x="466">an error</text>
      <text x="636">time →</text>
      </g>
      </svg>
      """,
        bottom() + 40,
        x(frozen),
        x(resumed) - x(frozen),
        bottom(),
        Duration.ofNanos(resumed - frozen).toSeconds(),
        String.join("", lanes),
        bottom() + 28);
  }

  private int bottom() {
    return TOP + lanes.size() * LANE_HEIGHT;
  }

  private long x(long nanos) {
    return LEFT + WIDTH * (Math.max(from, Math.min(nanos, until)) - from) / (until - from);
  }

  private static long y(long nanos) {
    return BASELINE - Math.round(DECADE_HEIGHT * Math.log10(nanos / 1e6));
  }
}
