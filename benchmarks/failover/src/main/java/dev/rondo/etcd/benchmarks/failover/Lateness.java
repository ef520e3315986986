package dev.rondo.etcd.benchmarks.failover;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What the watches of one contestant have had of the changes during a fault.
 *
 * @param seconds the longest time from the start of a write to its event. For an event that has not
 *     come, the time until the end of the round
 * @param disorder how many events were skipped, repeated or out of order
 */
record Lateness(double seconds, int disorder) {
  /**
   * Evaluates the events of a round.
   *
   * @param heard as {@code RemoteGroup.heard} returns them; each value is an index of {@code
   *     writes}
   * @param writes when each write began
   * @param first the index of the first write that counts
   */
  static Lateness of(List<String> heard, List<Long> writes, int first, long end) {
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
    if (missing < writes.size()) {
      longest = Math.max(longest, end - writes.get(missing));
    }
    return new Lateness(longest / 1e9, disorder);
  }
}
