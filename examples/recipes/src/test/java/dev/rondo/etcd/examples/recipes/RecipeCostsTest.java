package dev.rondo.etcd.examples.recipes;

import static java.time.Duration.ofHours;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Measured;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures the costs that the pages state, in entries of the Raft log of a real etcd. */
@Slow
class RecipeCostsTest {
  private static final Shards.Work NO_WORK = (shard, kv, token) -> {};

  private final List<Etcd> clients = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private EtcdCluster cluster;
  private EtcdMember member;
  private Etcd etcd;

  @BeforeEach
  void start() {
    cluster = EtcdBackend.real().get(0).cluster().members(1).start();
    member = cluster.awaitLeader();
    await().until(() -> member.metrics().contains("etcd_cluster_version{")); // etcd's own entry
    etcd = connect();
  }

  @AfterEach
  void stop() {
    threads.shutdownNow();
    clients.forEach(Etcd::close);
    if (cluster != null) { // there is none if the test is skipped
      cluster.close();
    }
  }

  @Test
  void aJobInABacklogHasTheDocumentedCost() throws Exception {
    assertThat(costInABacklog(1, 20)).isEqualTo(stated("work-queue.md", "a backlog, 1 worker"));
  }

  /** How often workers reach for the same job depends on their timing. */
  @ParameterizedTest
  @ValueSource(ints = {4, 16})
  @FullRun.Heavy
  @Measured
  void workersThatCompeteForABacklogHaveAboutTheDocumentedCost(int workers) throws Exception {
    long cost = costInABacklog(workers, 300);

    System.out.println(workers + " workers: " + cost + " entries for each job");
    assertThat(cost)
        .isLessThanOrEqualTo(stated("work-queue.md", "a backlog, " + workers + " workers") * 3 / 2);
  }

  @Test
  void idleWorkersAddNothingToTheCostOfAJob() throws InterruptedException {
    List<WorkQueue> idle =
        Stream.generate(() -> new WorkQueue(etcd, "idle", (id, job) -> {})).limit(20).toList();
    WorkQueue busy =
        new WorkQueue(
            etcd,
            "busy",
            (id, job) -> {
              for (WorkQueue worker : idle) {
                assertThat(worker.doNextJob()).isFalse();
              }
            });
    int jobs = 5;
    long start = raftIndex();

    for (int id = 0; id < jobs; id++) {
      etcd.kv().putIfAbsent(WorkQueue.WAITING + id, "");
      assertThat(busy.doNextJob()).isTrue();
    }

    assertThat(entriesSince(start, jobs)).isEqualTo(stated("work-queue.md", "20 idle workers"));
  }

  /** Each job lasts for twenty polls of the others, and two of them may reach for it at once. */
  @Test
  @FullRun.Heavy
  @Measured
  void pollingWorkersHaveAboutTheDocumentedCost() {
    var polls = new Semaphore(0);
    WorkQueue.Handler slow =
        (id, job) -> {
          polls.drainPermits();
          polls.acquire(20);
        };
    for (int i = 0; i < 20; i++) {
      WorkQueue worker = new WorkQueue(connect(), "a", slow);
      var unused = threads.submit(() -> poll(worker, polls));
    }
    int jobs = 60;
    long start = raftIndex();

    for (int id = 0; id < jobs; id++) {
      String job = WorkQueue.WAITING + id;
      etcd.kv().putIfAbsent(job, "");
      await().until(() -> etcd.kv().get(job).isEmpty());
    }

    long cost = entriesSince(start, jobs);
    System.out.println("20 polling workers: " + cost + " entries for each job");
    assertThat(cost).isLessThanOrEqualTo(stated("work-queue.md", "20 workers poll") * 3 / 2);
  }

  /** Does what the program does, until it is interrupted. */
  private static Void poll(WorkQueue worker, Semaphore polls) throws InterruptedException {
    while (true) {
      if (!worker.doNextJob()) {
        polls.release();
        Thread.sleep(500);
      }
    }
  }

  @Test
  void anAttemptKeepsTheLeaseOfItsJobAndTheNextPollDeletesItsCounter() throws InterruptedException {
    LeaseId lease = etcd.leases().grant(ofHours(1)).id();
    etcd.kv().put(WorkQueue.WAITING + 17, "", put -> put.lease(lease));

    var worker = new WorkQueue(etcd, "a", (id, job) -> etcd.leases().revoke(lease));

    assertThat(worker.doNextJob()).isFalse();
    assertThat(etcd.kv().get(KeyRange.prefix(WorkQueue.WAITING)).kvs()).isEmpty();

    assertThat(worker.doNextJob()).isFalse();
    assertThat(etcd.kv().get(KeyRange.prefix("jobs/")).kvs()).isEmpty();
  }

  @Test
  void shardsWriteRaftEntriesOnlyWhenTheyMove() {
    try (Shards first = new Shards(etcd, "a", NO_WORK)) {
      await().until(() -> first.doRound().size() == Shards.COUNT);
      try (Shards second = new Shards(etcd, "b", NO_WORK)) {
        long start = raftIndex();
        for (int round = 0; round < 20; round++) {
          assertThat(second.doRound()).isEmpty();
        }
        assertThat(raftIndex() - start).isEqualTo(stated("shards.md", "a process waits"));

        await().until(() -> first.doRound().size() == 5 && second.doRound().size() == 3);
        assertThat(entriesSince(start, 3)).isEqualTo(stated("shards.md", "a shard moves"));

        long settled = raftIndex();
        first.doRound();
        second.doRound();
        assertThat(raftIndex() - settled).isEqualTo(stated("shards.md", "a round"));
      }
    }
  }

  private long costInABacklog(int workers, int jobs) throws Exception {
    long start = raftIndex();
    for (int id = 0; id < jobs; id++) {
      etcd.kv().putIfAbsent(WorkQueue.WAITING + id, "");
    }
    for (Future<Void> worker :
        threads.invokeAll(Stream.generate(this::newWorker).limit(workers).toList())) {
      worker.get();
    }
    return entriesSince(start, jobs);
  }

  /** Works without a pause until the queue is empty. */
  private Callable<Void> newWorker() {
    WorkQueue worker = new WorkQueue(connect(), "a", (id, job) -> {});
    return () -> {
      boolean hasJobs = true;
      while (hasJobs) {
        hasJobs =
            worker.doNextJob()
                || !etcd.kv().get(KeyRange.prefix(WorkQueue.WAITING)).kvs().isEmpty();
      }
      return null;
    };
  }

  private Etcd connect() {
    Etcd client = Etcd.builder().endpoints(cluster.endpoints()).build();
    clients.add(client);
    return client;
  }

  private long raftIndex() {
    return member.status().getRaftIndex();
  }

  /**
   * Returns the entries for each of {@code count} things. Rounding drops the grant of a session.
   */
  private long entriesSince(long start, int count) {
    return Math.round((double) (raftIndex() - start) / count);
  }

  /** Returns the number in the last cell of the row that begins with {@code situation}. */
  private static long stated(String page, String situation) {
    String row =
        new ManualPage(Path.of("../../docs/recipes", page))
            .text()
            .lines()
            .filter(line -> line.startsWith("| " + situation))
            .findFirst()
            .orElseThrow();
    return Long.parseLong(row.replaceFirst(".* (\\d+) \\|$", "$1"));
  }
}
