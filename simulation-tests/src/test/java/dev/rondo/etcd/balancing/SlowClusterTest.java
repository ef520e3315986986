package dev.rondo.etcd.balancing;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.ScanPage;
import dev.rondo.etcd.simulation.SimulatedCluster;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests on simulated time that the client does not add to the work of a cluster that is slow. */
class SlowClusterTest {
  private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final KvClient kv = KvClient.over(cluster.connect());

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void thePagesOfAScanDoNotShrinkToSingleKeys() {
    kv.putAll(IntStream.range(0, 3_000).boxed().collect(Collectors.toMap(i -> "k" + i, i -> "")));
    ScanPage page =
        cluster.await(kv.async().scan(KeyRange.prefix("k"), scan -> scan.pageSize(500)));
    cluster.members().forEach(member -> member.load().setWork(key -> ofSeconds(1)));

    int pages = 1;
    for (; !page.isLast(); pages++) {
      page = cluster.await(page.next());
    }

    assertThat(pages).isEqualTo(7);
  }
}
