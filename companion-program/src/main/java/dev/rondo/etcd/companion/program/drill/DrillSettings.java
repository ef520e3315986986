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
 */
public record DrillSettings(
    List<DrillFault> faults,
    Duration length,
    Duration limit,
    long maxFailed,
    int clients,
    Duration startTimeout) {

  public DrillSettings {
    faults = List.copyOf(faults);
  }

  /** Returns the time that clients get between two steps of the drill. */
  Duration pause() {
    return length.dividedBy(4);
  }
}
