package dev.rondo.etcd.testing.front;

import java.time.Duration;
import java.util.List;

/** The options of a {@link Haproxy}. Not thread-safe. */
public final class HaproxyOptions {
  private static final int MOST_CONNECTIONS = 400; // fits the usual limit of 1,024 open files

  private String balance = "random(1)"; // plain "random" takes the less loaded of two draws
  private int maxConnections = MOST_CONNECTIONS;
  private Duration idleTimeout = Duration.ofDays(1);
  private boolean hasHealthChecks;

  HaproxyOptions() {}

  /** Passes each connection to the next member in turn. */
  public HaproxyOptions roundRobin() {
    balance = "roundrobin";
    return this;
  }

  /** Passes all connections from one address to the same member. */
  public HaproxyOptions sourceAffinity() {
    balance = "source";
    return this;
  }

  /** Sets {@code maxconn}. Further connections are established, but wait without a response. */
  public HaproxyOptions maxConnections(int maxConnections) {
    this.maxConnections = maxConnections;
    return this;
  }

  /** Closes connections that have carried no data for this long. */
  public HaproxyOptions idleTimeout(Duration idleTimeout) {
    this.idleTimeout = idleTimeout;
    return this;
  }

  /** Connects to each member twice a second, and leaves out those that refuse. */
  public HaproxyOptions healthChecks() {
    hasHealthChecks = true;
    return this;
  }

  String config(String authority, List<String> members) {
    var config =
        new StringBuilder(
            """
        global
          nbthread 1
          maxconn %s
        listen etcd
          mode tcp
          bind %s
          backlog 1024
          maxconn %s
          balance %s
          timeout connect 5s
          timeout client %sms
          timeout server %sms
        """
                .formatted(
                    Math.max(MOST_CONNECTIONS, maxConnections),
                    authority,
                    maxConnections,
                    balance,
                    idleTimeout.toMillis(),
                    idleTimeout.toMillis()));
    for (int i = 0; i < members.size(); i++) {
      // With the default weight of 1, the random draw favours some members.
      config.append("  server m" + i + " " + members.get(i) + " weight 100");
      config.append(hasHealthChecks ? " check inter 500ms\n" : "\n");
    }
    return config.toString();
  }
}
