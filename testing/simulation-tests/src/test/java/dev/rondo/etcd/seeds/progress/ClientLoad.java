package dev.rondo.etcd.seeds.progress;

import java.time.Duration;

/**
 * The line between one client and the members, and what the client puts on it.
 *
 * @param roundTrip to the most distant member
 * @param valueBytes the size of the values that it writes at a fixed rate; 0 if it writes none
 * @param leases how many it keeps for the whole run, if any
 */
public record ClientLoad(Duration roundTrip, long bytesPerSecond, int valueBytes, int leases) {
  /**
   * when-a-member-fails.md, A member hangs during a large write: only requests of more than 16 kB
   * get extra time.
   */
  boolean hasLargeValues() {
    return valueBytes > 16_384;
  }
}
