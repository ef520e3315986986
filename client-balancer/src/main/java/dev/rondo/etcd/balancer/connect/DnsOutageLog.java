package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.internal.ConnectionLog;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Logs the start and the end of a DNS outage, once for all host names and SRV records of a
 * connection. The outage lasts as long as the lookups of any name are failing. Thread-safe.
 */
public final class DnsOutageLog {
  private static final Logger log = ConnectionLog.get();

  private final Set<Object> failing = new HashSet<>(); // guarded by this
  private boolean isClosed; // guarded by this

  /**
   * Records that a name which used to resolve cannot be looked up.
   *
   * @param source the object that looks up the name
   */
  public synchronized void failed(Object source, String name, String reason) {
    if (!isClosed && failing.add(source) && failing.size() == 1) {
      log.warn(
          "DNS is failing for {} ({}). The client keeps repeating the lookup, and cannot find"
              + " members at new addresses until DNS answers. Check the DNS servers",
          name,
          reason);
    }
  }

  /** Records that DNS has answered a lookup from {@code source}. */
  public synchronized void answered(Object source) {
    if (failing.remove(source) && failing.isEmpty() && !isClosed) {
      log.info("DNS answers again");
    }
  }

  /** Records that {@code source} makes no more lookups, so its failure no longer matters. */
  public synchronized void remove(Object source) {
    failing.remove(source);
  }

  /** Stops logging, because closing the connection makes the running lookups fail. */
  public synchronized void close() {
    isClosed = true;
  }
}
