package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.health.Limits.ConnectLimits;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the hosts that DNS has failed to resolve, so that the client does not send new queries
 * for every connection attempt. Thread-safe.
 *
 * <p>The backoff between two lookups of a host grows slowly with the time for which its lookups
 * have been failing; see {@link ConnectLimits#DNS_BACKOFF_DIVISOR}.
 */
final class FailedLookups {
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
      long share = (last - first) / ConnectLimits.DNS_BACKOFF_DIVISOR;
      return Math.max(
          ConnectLimits.DNS_MIN_BACKOFF, Math.min(ConnectLimits.DNS_MAX_BACKOFF, share));
    }
  }

  /** Returns the last failure if the next lookup of {@code host} is not due yet. */
  Optional<UnknownHostException> recentFailure(String host, long now) {
    byHost.values().removeIf(series -> now - series.last() > ConnectLimits.DNS_FAILURE_RETENTION);
    return Optional.ofNullable(byHost.get(host))
        .filter(series -> now - series.last() < series.backoff())
        .map(FailureSeries::reason);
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
