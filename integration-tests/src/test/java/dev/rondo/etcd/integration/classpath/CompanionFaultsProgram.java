package dev.rondo.etcd.integration.classpath;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.Timings;
import org.slf4j.LoggerFactory;

/** Loses members of a companion cluster, and then logs one line of its own. */
public final class CompanionFaultsProgram {
  static final String OWN_LINE = "the application still logs";

  private CompanionFaultsProgram() {}

  public static void main(String[] args) {
    try (var cluster = CompanionCluster.builder().members(3).timings(Timings.FAST).start()) {
      var first = cluster.awaitLeader();
      first.kill();
      cluster.awaitLeader();
      first.restart();
      cluster.awaitLeader().isolate();
      cluster.awaitLeader();
    }
    LoggerFactory.getLogger("org.apache.application").info(OWN_LINE);
  }
}
