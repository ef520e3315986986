package dev.rondo.etcd.balancer;

import dev.rondo.etcd.balancer.channel.Reachability;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.time.temporal.ChronoUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the begin and the end of an outage, in which no endpoint can be reached. Confined to the
 * connection's scheduler.
 */
final class OutageLog {
  private static final Logger log = LoggerFactory.getLogger(Connection.class);

  private final Reachability reachability;
  private final Scheduler scheduler;
  private boolean isOutage;
  private long since;

  OutageLog(Reachability reachability, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.reachability = reachability;
  }

  /** Logs a line if an outage has begun or ended. */
  void update() {
    if (!isOutage && reachability.isOutage()) {
      isOutage = true;
      since = scheduler.nanoTime();
      log.warn("no endpoint can be reached: {}", reachability.description());
    } else if (isOutage && reachability.isConnected()) {
      isOutage = false;
      log.info(
          "an endpoint can be reached again after {}: {}",
          scheduler.since(since).truncatedTo(ChronoUnit.MILLIS),
          reachability.description());
    }
  }
}
