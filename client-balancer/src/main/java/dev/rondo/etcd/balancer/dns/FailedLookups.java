package dev.rondo.etcd.balancer.dns;

import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the hosts that DNS did not resolve, so that not every attempt to connect sends queries.
 *
 * <p>The pause between lookups is a twentieth of the time for which they have failed, from one to
 * ten seconds: a host that restarts is found soon, and one that is gone costs little. Safe for use
 * by many threads.
 */
final class FailedLookups {
  private static final long MIN_PAUSE = Duration.ofSeconds(1).toNanos();
  private static final long MAX_PAUSE = Duration.ofSeconds(10).toNanos();
  private static final int PAUSE_DIVISOR = 20;

  /** After this time without a lookup, a host is no longer among the disconnected endpoints. */
  private static final long RETENTION = Duration.ofMinutes(1).toNanos();

  private final Map<String, FailureSeries> byHost = new ConcurrentHashMap<>();

  /**
   * When the first and the last of consecutive failed lookups began, and why the last one failed.
   */
  private record FailureSeries(long first, long last, UnknownHostException reason) {
    long pause() {
      return Math.max(MIN_PAUSE, Math.min(MAX_PAUSE, (last - first) / PAUSE_DIVISOR));
    }
  }

  /** Throws the last failure again if the next lookup of {@code host} is not due yet. */
  void requireDue(String host, long now) throws UnknownHostException {
    byHost.values().removeIf(series -> now - series.last() > RETENTION);
    FailureSeries series = byHost.get(host);
    if (series != null && now - series.last() < series.pause()) {
      throw series.reason();
    }
  }

  void add(String host, long start, UnknownHostException reason) {
    byHost.compute(
        host,
        (name, before) ->
            new FailureSeries(before == null ? start : before.first(), start, reason));
  }

  void remove(String host) {
    byHost.remove(host);
  }
}
