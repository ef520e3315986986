package dev.rondo.etcd.benchmarks.late;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What the watches of one contestant have had of the changes during a fault.
 *
 * @param longest the longest time from the start of a write to its event. For an event that has not
 *     come, the time until the end of the round
 * @param isComplete whether all events have come
 * @param disorder how many events were skipped, repeated or out of order
 */
public record Lateness(Duration longest, boolean isComplete, int disorder) {
  /**
   * Evaluates the events of a round.
   *
   * @param heard as {@code ClientProcess.heard} returns them; each value is an index of {@code
   *     writes}
   * @param writes when each write began
   * @param first the index of the first write that counts
   */
  public static Lateness of(List<String> heard, List<Long> writes, int first, long end) {
    Map<String, Integer> next = new HashMap<>(); // by client
    long longest = 0;
    int disorder = 0;
    for (String event : heard) {
      String[] words = event.split(" ", -1);
      int index = Integer.parseInt(words[2]);
      Integer expected = next.put(words[0], index + 1);
      disorder += expected != null && expected != index ? 1 : 0;
      if (index >= first) {
        longest = Math.max(longest, Long.parseLong(words[1]) - writes.get(index));
      }
    }
    int missing = Collections.min(next.values());
    boolean isComplete = missing == writes.size();
    return new Lateness(
        Duration.ofNanos(isComplete ? longest : Math.max(longest, end - writes.get(missing))),
        isComplete,
        disorder);
  }

  /** Returns the worse of two rounds. */
  public Lateness worst(Lateness other) {
    Lateness later = longest.compareTo(other.longest) >= 0 ? this : other;
    return new Lateness(later.longest, later.isComplete, disorder + other.disorder);
  }

  /** Returns the cell of a table, in seconds. */
  public String cell() {
    double seconds = longest.toMillis() / 1e3;
    String time =
        isComplete || seconds < 3
            ? String.format(Locale.ROOT, "%.2f", seconds)
            : "over " + (int) seconds;
    return disorder == 0 ? time : time + ", " + disorder + " lost or doubled";
  }
}
