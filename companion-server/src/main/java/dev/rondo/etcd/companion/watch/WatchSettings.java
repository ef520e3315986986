package dev.rondo.etcd.companion.watch;

import dev.rondo.etcd.companion.text.UnitText;
import java.time.Duration;

/**
 * The settings of a {@link WatchHub}.
 *
 * @param progressInterval the time without events after which a watcher receives a progress
 *     notification, if it has requested them; each stream adds up to 10 % at random to spread the
 *     load
 * @param fragmentBytes the size from which on a response is split, for watchers that accept
 *     fragments
 */
public record WatchSettings(Duration progressInterval, int fragmentBytes) {
  private static final Duration SHORTEST_INTERVAL = Duration.ofMillis(1);

  /** etcd's defaults: ten minutes, and 1.5 MiB for the largest request plus 512 KiB of overhead. */
  public static final WatchSettings DEFAULT =
      new WatchSettings(Duration.ofMinutes(10), (1536 + 512) * 1024);

  /** Checks that the interval is at least a millisecond and the size positive. */
  public WatchSettings {
    if (progressInterval.compareTo(SHORTEST_INTERVAL) < 0) {
      throw new IllegalArgumentException(
          "progressInterval must be at least %s, but was %s"
              .formatted(
                  UnitText.duration(SHORTEST_INTERVAL), UnitText.duration(progressInterval)));
    }
    if (fragmentBytes < 1) {
      throw new IllegalArgumentException(
          "fragmentBytes must be at least 1, but was " + fragmentBytes);
    }
  }
}
