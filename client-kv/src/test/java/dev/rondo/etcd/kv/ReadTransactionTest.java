package dev.rondo.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on simulated time to which etcd versions the client sends read-only transactions. */
@ParameterizedClass
@CsvSource({"3.4.23, true", "3.5.0, false", "3.5.6, false", "3.5.7, true", "3.5.16, true"})
class ReadTransactionTest {
  private final boolean survivesCancellation;
  @AutoClose private final SimulatedCluster cluster;
  private final KvClient kv;
  private final List<MessageLite> requests = new ArrayList<>();

  ReadTransactionTest(String version, boolean survivesCancellation) {
    this.survivesCancellation = survivesCancellation;
    cluster = new SimulatedCluster(new EventLoop(1), version);
    kv = KvClient.over(cluster.connect());
    kv.put("a", "1");
    cluster.members().forEach(member -> member.load().onRequest(requests::add));
  }

  private long transactions() {
    return requests.stream().filter(TxnRequest.class::isInstance).count();
  }

  @Test
  void getAllUsesATransactionOnlyOnEtcdVersionsThatSurviveItsCancellation() {
    assertThat(kv.getAll(List.of("a", "b"))).containsOnlyKeys("a");

    assertThat(transactions()).isEqualTo(survivesCancellation ? 1 : 0);
  }

  @Test
  void prefetchUsesATransactionOnlyOnEtcdVersionsThatSurviveItsCancellation() {
    kv.transact(
        txn -> {
          txn.prefetch("a", "b");
          return txn.get("a").orElseThrow();
        });

    assertThat(transactions()).isEqualTo(survivesCancellation ? 1 : 0);
  }
}
