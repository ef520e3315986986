package dev.rondo.etcd.balancer;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.balancer.channel.Reachability;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the start and the end of an outage, which is a period in which no endpoint can be reached.
 * Used only on the connection's scheduler thread.
 */
final class OutageLog {
  private static final Logger log = LoggerFactory.getLogger(Connection.class);

  /**
   * Limits how long the client can be without any connection before an outage is logged. Normally
   * an outage starts when all connection attempts have failed. That may never happen if the
   * endpoints do not respond at all, because some attempt is then always in progress.
   */
  private static final Duration MAX_WAIT = Duration.ofMillis(2_500);

  private final Reachability reachability;
  private final Scheduler scheduler;
  private boolean isOutage;
  private OptionalLong lostAt = OptionalLong.empty(); // empty while an endpoint is connected

  OutageLog(Reachability reachability, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.reachability = reachability;
  }

  /** Logs a line if an outage has begun or ended. */
  void update() {
    boolean isConnected = reachability.isConnected();
    long start = lostAt.orElseGet(scheduler::nanoTime);
    lostAt = isConnected ? OptionalLong.empty() : OptionalLong.of(start);
    Duration length = scheduler.since(start).truncatedTo(ChronoUnit.MILLIS);
    if (isOutage && isConnected) {
      isOutage = false;
      log.info(
          "an endpoint can be reached again after {}: {}",
          DurationText.rounded(length),
          reachability.description());
    } else if (!isOutage
        && !isConnected
        && (reachability.isOutage() || length.compareTo(MAX_WAIT) > 0)) {
      isOutage = true;
      log.warn(
          "no endpoint can be reached: {}. The client keeps trying to connect; check the endpoints,"
              + " the members and the network",
          reachability.description());
    }
  }
}
