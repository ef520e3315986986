package dev.rondo.etcd.companion.program.drill;

import java.time.Duration;
import java.util.List;

/**
 * What a drill does, and what it demands of each client in each fault.
 *
 * @param length how long a fault lasts
 * @param limit the longest time without a success, and the longest call, that pass
 * @param maxFailed the highest number of failed calls that passes
 * @param clients how many clients must call before the first fault
 * @param startTimeout how long to wait for them
 * @param maxSlowPercent the highest share of the calls of one method that may go to a slow member
 */
public record DrillSettings(
    List<DrillFault> faults,
    Duration length,
    Duration limit,
    long maxFailed,
    int clients,
    Duration startTimeout,
    int maxSlowPercent) {

  /** Far below the third that a client sends to each of three members in turn. */
  public static final int DEFAULT_MAX_SLOW_PERCENT = 10;

  public DrillSettings {
    faults = List.copyOf(faults);
  }

  /** Returns the time that clients get between two steps of the drill. */
  Duration pause() {
    return length.dividedBy(4);
  }
}
