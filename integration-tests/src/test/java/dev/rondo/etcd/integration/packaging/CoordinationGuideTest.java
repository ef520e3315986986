package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.coordination.Campaign;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.Counter;
import dev.rondo.etcd.coordination.Group;
import dev.rondo.etcd.coordination.GroupMember;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Session;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the first snippet of the guide's pages on elections, groups, counters and shutting down. */
@Timeout(60)
class CoordinationGuideTest {
  private final CompanionCluster cluster = CompanionCluster.builder().start();
  private final Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
  private final List<Object> shown = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    try (cluster) {
      etcd.close();
    }
  }

  @Test
  void aCounterStartsAtOneAndReservesABlock() {
    Counter invoices = etcd.coordination().counter("ids/invoices");
    show(invoices.next()); // 1, 2, 3 and so on
    show(invoices.next(1_000)); // one ID from a block of 1,000 that this object has reserved

    assertThat(shown).containsExactly(1L, 2L);
    assertThat(invoices.get()).isEqualTo(1_001);
  }

  @Test
  void aProcessIsAGroupMemberUntilItLeaves() {
    CoordinationClient coordination = etcd.coordination();

    try (Group workers = coordination.group("workers");
        GroupMember self = workers.join("10.0.0.7:8080", "idle")) {
      self.onKeyStateChange(key -> show(key.state()));
      serve();
    } // leaves the group, and stops watching its members

    assertThat(shown).contains("served as idle");
    assertThat(etcd.kv().get("workers/10.0.0.7:8080")).isEmpty();
  }

  private void serve() {
    show("served as " + etcd.kv().get("workers/10.0.0.7:8080").orElseThrow().value().utf8());
  }

  @Test
  void theLeaderRunsItsTaskUntilItIsInterrupted() {
    CoordinationClient coordination = etcd.coordination();

    coordination
        .election("locks/scheduler")
        .leadRepeatedly(
            "10.0.0.7:8080",
            leadership -> {
              while (!Thread.currentThread().isInterrupted()) {
                schedule(leadership.kv());
              }
            });

    assertThat(Thread.interrupted()).isTrue();
    assertThat(etcd.kv().get("schedule")).isPresent();
    assertThat(coordination.election("locks/scheduler").leader()).isEmpty();
  }

  private static void schedule(KvClient leader) {
    leader.put("schedule", "done");
    Thread.currentThread().interrupt();
  }

  @Test
  void closingASessionRevokesItsLease() {
    CoordinationClient coordination = etcd.coordination();
    try (Session session = coordination.session(Duration.ofSeconds(30));
        HeldLock held =
            coordination.with(session).lock("locks/imports").acquire(Duration.ofSeconds(30))) {
      held.kv().put("last-import", "2026-12");
    } // releases the lock, and then revokes the session's lease

    assertThat(etcd.kv().get("last-import")).isPresent();
    assertThat(etcd.leases().list()).isEmpty();
  }

  @Test
  void theShutdownHookResignsBeforeTheProcessEnds() throws Exception {
    ProgramResult result =
        JavaProgram.run(JavaProgram.arguments(ExitingLeader.class, cluster.endpoints()));

    assertThat(result.code()).as(result.output()).isZero();
    assertThat(etcd.kv().get("schedule")).isPresent();
    assertThat(etcd.kv().get(KeyRange.prefix("locks/scheduler/")).kvs()).isEmpty();
  }

  /** Becomes the leader, and then exits. Its arguments are the endpoints. */
  static final class ExitingLeader {
    private ExitingLeader() {}

    public static void main(String[] endpoints) {
      Etcd etcd = Etcd.builder().endpoints(endpoints).build();

      Campaign campaign =
          etcd.coordination()
              .election("locks/scheduler")
              .startCampaign(
                  "10.0.0.7:8080", leadership -> runSchedulerUntilInterrupted(leadership.kv()));
      Runtime.getRuntime()
          .addShutdownHook(
              new Thread(
                  () -> {
                    campaign.closeWithin(Duration.ofSeconds(20));
                    etcd.close();
                  }));

      await().atMost(JavaProgram.LIMIT).until(() -> etcd.kv().get("schedule").isPresent());
      System.exit(0);
    }

    private static void runSchedulerUntilInterrupted(KvClient leader) throws InterruptedException {
      leader.put("schedule", "running");
      new CountDownLatch(1).await();
    }
  }

  private void show(Object what) {
    shown.add(what);
  }
}
