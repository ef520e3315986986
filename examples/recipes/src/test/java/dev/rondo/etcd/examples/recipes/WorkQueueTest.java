package dev.rondo.etcd.examples.recipes;

import static dev.rondo.etcd.examples.recipes.WorkQueue.MAX_ATTEMPTS;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.PutOptions;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.testing.Slow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests on simulated time what counts as an attempt, and what an attempt leaves behind. */
@Slow
class WorkQueueTest {
  private static final String JOB = WorkQueue.WAITING + "17";

  private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final Etcd etcd = cluster.newProcess().connect(Etcd.builder());
  private final KvClient kv = etcd.kv();
  private final List<String> runs = new ArrayList<>();
  private final WorkQueue worker =
      new WorkQueue(
          etcd,
          "a",
          (id, job) -> {
            runs.add(job.utf8());
            if (job.utf8().equals("bad")) {
              throw new IOException("a bad job");
            }
          });

  @AfterEach
  void close() {
    etcd.close();
    cluster.close();
  }

  @Test
  void aFailedJobStillExpiresWithItsTtlAndLeavesNoKeys() throws InterruptedException {
    kv.put(JOB, "bad", put -> put.ttl(ofSeconds(3)));

    poll(1);
    cluster.advance(ofSeconds(8));
    poll(1);

    assertThat(runs).containsExactly("bad");
    assertThat(keys()).isEmpty();
  }

  @Test
  void puttingAJobAgainDoesNotCountAsAnAttempt() throws InterruptedException {
    for (int i = 0; i <= MAX_ATTEMPTS; i++) {
      kv.put(JOB, "good");
    }

    poll(1);

    assertThat(runs).containsExactly("good");
    assertThat(keys()).isEmpty();
  }

  @Test
  void aJobThatIsCorrectedAfterItsLastAttemptRuns() throws InterruptedException {
    kv.put(JOB, "bad");
    poll(MAX_ATTEMPTS);

    kv.put(JOB, "good");
    poll(1);

    assertThat(runs).hasSize(MAX_ATTEMPTS + 1).endsWith("good");
    assertThat(keys()).isEmpty();
  }

  @Test
  void aJobWithAVersionBasedAttemptCountStillRuns() throws InterruptedException {
    kv.put(JOB, "good");
    kv.put(Bytes.utf8(JOB), Bytes.EMPTY, PutOptions::ignoreValue);

    poll(1);

    assertThat(runs).containsExactly("good");
    assertThat(keys()).isEmpty();
  }

  @Test
  void aJobMovedToFailedIsDetachedFromItsLeaseWithoutRevokingTheLease()
      throws InterruptedException {
    LeaseId shared = etcd.leases().grant(ofMinutes(1)).id();
    kv.put("other", "", put -> put.lease(shared));
    kv.put(JOB, "bad", put -> put.lease(shared));

    poll(MAX_ATTEMPTS + 1);

    assertThat(runs).hasSize(MAX_ATTEMPTS);
    assertThat(kv.get("other")).isPresent();
    assertThat(keys()).containsExactly("jobs/failed/17");
    assertThat(kv.get("jobs/failed/17").orElseThrow().lease()).isEqualTo(LeaseId.NONE);
  }

  @Test
  void anUnrelatedKeyUnderTheClaimsPrefixDoesNotBlockAJob() throws InterruptedException {
    kv.put(WorkQueue.CLAIMS + "17/note", "");
    kv.put(JOB, "good");

    assertThat(worker.doNextJob()).isTrue();
  }

  private void poll(int times) throws InterruptedException {
    for (int i = 0; i < times; i++) {
      worker.doNextJob();
    }
  }

  private List<String> keys() {
    return kv.get(KeyRange.prefix("jobs/")).kvs().stream()
        .map(found -> found.key().utf8())
        .toList();
  }
}
