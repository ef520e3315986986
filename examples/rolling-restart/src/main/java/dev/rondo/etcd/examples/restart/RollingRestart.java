package dev.rondo.etcd.examples.restart;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionMember;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;

/**
 * Restarts three instances under load, while etcd's leader is killed and frozen, and all of etcd
 * goes down. Exits with 1 if a request has failed.
 */
public final class RollingRestart {
  private final long start = System.nanoTime();

  private RollingRestart() {}

  /** Takes the seconds of the outage as an optional argument. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    String seconds = arguments.length == 0 ? "5" : String.join(" ", arguments);
    if (!seconds.matches("\\d{1,4}")) {
      System.err.println("usage: RollingRestart [seconds without etcd]");
      System.exit(2);
    }
    System.exit(new RollingRestart().run(Duration.ofSeconds(Long.parseLong(seconds))) ? 0 : 1);
  }

  private boolean run(Duration outage) throws IOException, InterruptedException {
    print("starting three members of etcd and three instances in this JVM");
    try (CompanionCluster cluster = CompanionCluster.builder().members(3).start();
        Deployment deployment = new Deployment(cluster.endpoints())) {
      print("sending 200 requests a second over gRPC, and 200 through Spring's load balancer");

      print("killing etcd's leader");
      cluster.awaitLeader().kill();
      restartOldest(deployment);
      cluster.repair();

      print("freezing etcd's leader");
      cluster.awaitLeader().pause();
      restartOldest(deployment);
      cluster.repair();

      print("killing all of etcd for " + outage.toSeconds() + " s");
      cluster.members().forEach(CompanionMember::kill);
      Thread.sleep(outage.toMillis());
      cluster.repair();
      restartOldest(deployment);

      deployment.loads().forEach(RequestLoad::close);
      deployment.loads().forEach(this::print);
      return deployment.loads().stream().allMatch(load -> load.unanswered() == 0);
    }
  }

  private void restartOldest(Deployment deployment) throws IOException {
    print("  stopping " + deployment.oldest().name());
    print("  " + deployment.restartOldest().name() + " has taken its place");
  }

  private void print(Object line) {
    System.out.printf(Locale.ROOT, "%5.1f s  %s%n", (System.nanoTime() - start) / 1e9, line);
  }
}
