package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.kv.KvClient;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs the snippet of the guide that claims a job, for workers that die. */
class GuideJobsTest {
  @Test
  void theJobsOfTwoDeadWorkersCanBeClaimedByAnotherWorker() {
    try (CompanionCluster cluster = CompanionCluster.builder().start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      KvClient kv = etcd.kv();
      kv.put("tasks/1", "one");
      kv.put("tasks/2", "two");
      List<LeaseId> workers =
          Stream.generate(() -> etcd.leases().grant(Duration.ofMinutes(1)).id()).limit(3).toList();
      assertThat(claim(kv, workers.get(0))).contains("one");
      assertThat(claim(kv, workers.get(1))).contains("two");
      assertThat(claim(kv, workers.get(2))).isEmpty();

      etcd.leases().revoke(workers.get(0));
      etcd.leases().revoke(workers.get(1));

      assertThat(claim(kv, workers.get(2))).contains("one");
      assertThat(claim(kv, workers.get(2))).contains("two");
    }
  }

  @Test
  void theSnippetIsPartOfThisTest() throws IOException {
    String source = Files.readString(SamplesTest.sourceOf(GuideJobsTest.class));

    assertThat(DocumentedPage.manual())
        .flatMap(DocumentedPage::examples)
        .filteredOn(example -> example.code().contains("\"claims/\""))
        .singleElement()
        .matches(example -> example.isPartOf(source));
  }

  private static Optional<String> claim(KvClient kv, LeaseId lease) {
    Optional<KeyValue> job =
        kv.transact(
            tx -> {
              Optional<KeyValue> free =
                  tx.get(KeyRange.prefix("tasks/"), 50).stream()
                      .filter(task -> tx.get("claims/" + task.key().utf8()).isEmpty())
                      .findFirst();
              free.ifPresent(task -> tx.put("claims/" + task.key().utf8(), "", lease));
              return free;
            });
    return job.map(found -> found.value().utf8());
  }
}
