package dev.rondo.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.wire.TxnRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests copies of exactly-once writes that a proxy delivers to a restored store. */
class RestoredSlotTest {
  private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final List<TxnRequest> sent = new ArrayList<>();
  private final KvClient kv =
      KvClient.over(
          cluster.connect(
              cluster.newProcess(), Connection.builder().exactlyOnce().grpc(recording())));
  private final Connection other = cluster.connect();

  private GrpcTuning recording() {
    return GrpcTuning.builder()
        .interceptor(
            RequestCounter.ofMessages(
                message -> message instanceof TxnRequest txn && sent.add(txn)))
        .build();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Writes the key, and returns the first request of that write. */
  private TxnRequest put(String key) {
    sent.clear();
    kv.put(key, "");
    return sent.get(0);
  }

  private void deliver(TxnRequest copy) {
    cluster.await(Calls.over(other).call(Rpcs.Kv.REPEATABLE_TXN, copy, response -> response));
  }

  private long revision() {
    return cluster.history().current().revision();
  }

  @Test
  void aWriteIsAppliedOnceThoughAnOldCopyMovesItsSlotToTheRevisionThatItCompares() {
    put("in the backup");
    ConsensusModel.Backup backup = cluster.consensus().backup();
    TxnRequest undone = put("undone");
    for (int i = 0; i < 10; i++) {
      put("undone as well");
    }
    long compared = revision();
    cluster.consensus().restore(backup);
    cluster.members().forEach(SimulatedMember::heal);
    cluster.advance(Duration.ofSeconds(5));

    TxnRequest inOldSlot = put("once");
    while (revision() < compared - 1) {
      KvClient.over(other).put("filler", "");
    }
    deliver(undone);
    deliver(inOldSlot);

    assertThat(kv.get("once").orElseThrow().version()).isOne();
  }
}
