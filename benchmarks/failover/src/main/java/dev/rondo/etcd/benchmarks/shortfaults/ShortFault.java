package dev.rondo.etcd.benchmarks.shortfaults;

import java.time.Duration;

/** The situations of {@link ShortFaultBenchmark}, in the order of its table. */
enum ShortFault {
  OUTAGE("The application loses its network for %s s"),
  OUTAGE_ONE_MEMBER("The application loses its network for %s s, with a single member"),
  STALLS("The path to the leader stalls for 0.7 s, six times"),
  PACKET_LOSS("5 % packet loss"),
  DEFRAGMENTATION("Compaction, then a slow defragmentation of each member"),
  FOLLOWER_PAUSE("A follower pauses for 1.2 s, and etcd keeps 15 s of history"),
  DNS_OUTAGE("DNS is down, and the network is lost for %s s"),
  RESTART("The only member restarts gracefully, while a Go client has a watch open"),
  LEADER_STOPS("The leader is stopped gracefully, at 1,000 puts per second"),
  STARVED("The application runs for 30 ms in every 150, and the leader vanishes");

  private final String title;

  ShortFault(String title) {
    this.title = title;
  }

  String title(Duration outage) {
    return title.replace("%s", Double.toString(outage.toMillis() / 1000.0));
  }

  int members() {
    return this == OUTAGE_ONE_MEMBER || this == RESTART ? 1 : 3;
  }

  /** Returns whether one library's connections would change the figures of another library. */
  boolean needsClusterPerLibrary() {
    return this == LEADER_STOPS;
  }
}
