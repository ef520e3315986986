package dev.rondo.etcd.testing.front;

import java.time.Duration;
import java.util.List;

/** The options of a {@link Haproxy}. Not thread-safe. */
public final class HaproxyOptions {
  private static final int MOST_CONNECTIONS = 400; // fits the usual limit of 1,024 open files
  private static final String UNAVAILABLE =
      """
      HTTP/1.1 200 OK\r
      content-type: application/grpc\r
      grpc-status: 14\r
      grpc-message: upstream connect error\r
      content-length: 0\r
      \r
      """;

  private String balance = "random(1)"; // plain "random" takes the less loaded of two draws
  private int maxConnections = MOST_CONNECTIONS;
  private Duration idleTimeout = Duration.ofDays(1);
  private boolean hasHealthChecks;
  private boolean isHttp2;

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

  /**
   * Ends HTTP/2, and balances requests in place of connections. As Envoy does, it answers for a
   * dead member with {@code UNAVAILABLE}, and keeps the client's connection. Not for TLS.
   */
  public HaproxyOptions http2() {
    isHttp2 = true;
    return this;
  }

  String config(FrontProcess process, List<String> members) {
    String protocol = isHttp2 ? " proto h2" : "";
    var config =
        new StringBuilder(
            """
        global
          nbthread 1
          maxconn %s
        listen etcd
          mode %s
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
                    isHttp2 ? "http" : "tcp",
                    process.authority() + protocol,
                    maxConnections,
                    balance,
                    idleTimeout.toMillis(),
                    idleTimeout.toMillis()));
    if (isHttp2) {
      String response = process.write("unavailable.http", UNAVAILABLE);
      config.append("  retries 0\n");
      for (int status : List.of(502, 503, 504)) {
        config.append("  errorfile " + status + " '" + response + "'\n");
      }
    }
    for (int i = 0; i < members.size(); i++) {
      // With the default weight of 1, the random draw favours some members.
      config.append("  server m" + i + " " + members.get(i) + " weight 100" + protocol);
      config.append(hasHealthChecks ? " check inter 500ms\n" : "\n");
    }
    return config.toString();
  }
}
