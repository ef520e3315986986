package dev.rondo.etcd.examples.failover;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionMember;
import dev.rondo.etcd.lease.KeptLease;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * Starts a cluster of three members in this JVM, calls it, kills the leader, and prints what the
 * client notices. A page shows the calls, and has buttons for more faults. Needs no installed etcd.
 */
public final class Failover {
  private static final Duration DOWN = Duration.ofSeconds(2);

  private Failover() {}

  /** Runs for about ten seconds. With {@code --stay}, it goes on until Enter. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Story story = new Story();
    story.tell("starting three members in this JVM");
    String token = UUID.randomUUID().toString();
    try (CompanionCluster cluster =
            CompanionCluster.builder()
                .members(3)
                .autoCompactKeeping(10_000)
                .console(0, token)
                .start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).listener(story::tell).build()) {
      story.tell("they serve at " + cluster.endpoints());
      String page = cluster.consoleUrl().orElseThrow() + "/#token=" + token;
      story.tell("see the calls at " + page);
      etcd.connection().awaitReady(Duration.ofSeconds(10));
      use(etcd, story);
      survive(cluster, etcd, story);
      if (List.of(arguments).contains("--stay")) {
        stay(etcd, page, story);
      } else {
        story.tell("--stay would keep the page open");
      }
    }
    story.tell("the end");
  }

  private static void use(Etcd etcd, Story story) {
    etcd.kv().put("orders/17", "paid");
    story.tell(
        "wrote and read: order 17 is " + etcd.kv().get("orders/17").orElseThrow().value().utf8());
    etcd.cluster()
        .list()
        .forEach(member -> story.tell("member " + member.name() + " " + member.clientUrls()));
  }

  static void survive(CompanionCluster cluster, Etcd etcd, Story story)
      throws InterruptedException {
    Traffic traffic = Traffic.start(etcd.kv());
    try (KeptLease lease = etcd.leases().keep(Duration.ofSeconds(5))) {
      etcd.kv().put("workers/a", "here", put -> put.lease(lease.id()));
      story.tell("keeping lease " + lease.id() + " while one thread reads and one writes");
      Thread.sleep(2000);

      CompanionMember leader = cluster.awaitLeader();
      story.tell("killing " + leader.name() + ", the leader");
      leader.kill();
      story.tell(cluster.awaitLeader().name() + " leads");
      Thread.sleep(DOWN.toMillis());

      story.tell("restarting " + leader.name());
      leader.restart();
      Thread.sleep(2000);

      traffic.stop();
      story.tell("lease " + lease.id() + " is " + lease.status().state());
      story.tell("reads: " + traffic.reads());
      story.tell("writes: " + traffic.writes());
    }
  }

  private static void stay(Etcd etcd, String page, Story story) throws IOException {
    Traffic traffic = Traffic.start(etcd.kv(), Duration.ofMillis(20));
    story.tell("your turn: kill or freeze a member at " + page);
    story.tell("the client keeps calling until you press Enter");
    System.in.read();
    traffic.stop();
    story.tell("reads: " + traffic.reads());
    story.tell("writes: " + traffic.writes());
  }
}
