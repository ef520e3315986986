package dev.rondo.etcd.balancer.connect;

import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the hosts that DNS has failed to resolve, so that the client does not send new queries
 * for every connection attempt. Thread-safe.
 *
 * <p>The backoff between two lookups of a host is a twentieth of the time for which its lookups
 * have been failing, but at least one second and at most ten. This way, the client soon finds a
 * host that has restarted, and sends few queries for a host that is gone permanently.
 */
final class FailedLookups {
  private static final long MIN_BACKOFF = Duration.ofSeconds(1).toNanos();
  private static final long MAX_BACKOFF = Duration.ofSeconds(10).toNanos();
  private static final int BACKOFF_DIVISOR = 20;

  /**
   * How long a failure is remembered after the host's last lookup. A disconnected endpoint looks up
   * its host more often than this, so an older entry is no longer needed.
   */
  private static final long RETENTION = Duration.ofMinutes(1).toNanos();

  private final Map<String, FailureSeries> byHost = new ConcurrentHashMap<>();

  /**
   * A series of consecutive failed lookups of one host.
   *
   * @param first when the first failed lookup started
   * @param last when the latest failed lookup started
   * @param reason why the latest lookup failed
   */
  private record FailureSeries(long first, long last, UnknownHostException reason) {
    long backoff() {
      return Math.max(MIN_BACKOFF, Math.min(MAX_BACKOFF, (last - first) / BACKOFF_DIVISOR));
    }
  }

  /** Throws the last failure again if the next lookup of {@code host} is not due yet. */
  void throwIfBackingOff(String host, long now) throws UnknownHostException {
    byHost.values().removeIf(series -> now - series.last() > RETENTION);
    FailureSeries series = byHost.get(host);
    if (series != null && now - series.last() < series.backoff()) {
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
