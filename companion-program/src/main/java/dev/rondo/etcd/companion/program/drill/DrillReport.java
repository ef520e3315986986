package dev.rondo.etcd.companion.program.drill;

import java.io.PrintStream;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Prints the verdicts of a drill as they come. */
final class DrillReport {
  private static final String ROW = "%-17s  %8s  %6s  %-7s  %10s  %12s  %7s  %6s  %-17s  %s%n";

  private final DrillSettings settings;
  private final PrintStream out;
  private final Set<DrillFault> failedFaults = new LinkedHashSet<>();

  DrillReport(DrillSettings settings, PrintStream out) {
    this.settings = settings;
    this.out = out;
  }

  void printInvitation(boolean hasFront) {
    out.println();
    out.println(
        "The drill is waiting for your application. Have it read or write several times a second.");
    if (hasFront) {
      out.println("Point your application only at the load balancer (\"front\" above).");
    }
  }

  void printHeader(List<String> clients) {
    for (int i = 0; i < clients.size(); i++) {
      out.printf("  client %s   %s%n", i + 1, printable(clients.get(i)));
    }
    out.printf(
        "A fault lasts %s. A client fails if one call, or a gap between successes, exceeds %s.%n",
        seconds(settings.length()), seconds(settings.limit()));
    if (settings.faults().contains(DrillFault.FOLLOWER_SLOW)) {
      out.printf(
          "Once a member has been slow for %s, it may get at most %s%% of the calls per method.%n",
          seconds(settings.pause()), settings.maxSlowPercent());
    }
    if (settings.length().compareTo(settings.limit()) <= 0) {
      out.println("With this limit, a client may pass by waiting until a fault is over.");
    }
    out.println();
    out.printf(
        ROW,
        "fault",
        "election",
        "client",
        "verdict",
        "no success",
        "longest call",
        "ok",
        "failed",
        "slow calls",
        "still waiting");
  }

  /** Takes the tallies in the order of the header's clients. */
  void printVerdicts(DrillFault fault, Duration election, List<ClientTally> tallies) {
    for (int i = 0; i < tallies.size(); i++) {
      var tally = tallies.get(i);
      boolean passes = tally.passes(settings);
      if (!passes) {
        failedFaults.add(fault);
      }
      var waiting = tally.stillWaiting();
      out.printf(
          ROW,
          fault,
          seconds(election),
          i + 1,
          passes ? "pass" : "FAIL",
          seconds(tally.longestGap()),
          seconds(tally.longestCall()),
          tally.succeeded(),
          tally.failed(),
          tally.slowCalls().describe().orElse("-"),
          waiting.isEmpty() ? "-" : String.join(", ", waiting));
    }
  }

  void printSummary() {
    out.println();
    out.println(
        "The drill counts attempts at the server. Your client may have retried a failed attempt,");
    out.println("and calls that reached no member are not counted.");
    out.println("Watches and lease renewals are not judged.");
    var names = failedFaults.stream().map(DrillFault::toString).toList();
    out.println(hasPassed() ? "PASSED" : "FAILED: " + String.join(",", names));
  }

  boolean hasPassed() {
    return failedFaults.isEmpty();
  }

  /** Keeps control characters away from the terminal. */
  private static String printable(String userAgent) {
    return userAgent.isEmpty() ? "(no user agent)" : userAgent.replaceAll("\\P{Print}", "?");
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.2f s", time.toNanos() / 1e9);
  }
}
