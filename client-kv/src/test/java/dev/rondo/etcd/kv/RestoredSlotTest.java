package dev.rondo.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.network.NetworkLink;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import dev.rondo.etcd.wire.TxnRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Tests exactly-once writes after a restore from a backup, when a proxy may still deliver delayed
 * copies of their requests.
 */
class RestoredSlotTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final RequestCounter sent =
      RequestCounter.ofMessages(
          message -> message instanceof TxnRequest || message instanceof LeaseRevokeRequest);
  private final SimulatedProcess process = cluster.newProcess();
  private final KvClient kv =
      KvClient.over(
          cluster.connect(
              process,
              Connection.builder()
                  .exactlyOnce()
                  .grpc(GrpcTuning.builder().interceptor(sent).build())));
  private final Connection other = cluster.connect();

  /** Writes the key, and returns the first request of that write. */
  private TxnRequest put(String key) {
    sent.reset();
    kv.put(key, "");
    return (TxnRequest) sent.messages().get(0);
  }

  private void deliver(TxnRequest copy) {
    cluster.await(Calls.over(other).call(Rpcs.Kv.REPEATABLE_TXN, copy, response -> response));
  }

  private long revision() {
    return cluster.history().current().revision();
  }

  @Test
  void aWriteIsAppliedOnceEvenIfADelayedRequestRecreatesItsExpectedSlotRevision() {
    put("in the backup");
    ConsensusModel.Backup backup = cluster.consensus().backup();
    TxnRequest undone = put("undone");
    for (int i = 0; i < 10; i++) {
      put("undone as well");
    }
    long compared = revision();
    cluster.restore(backup);

    TxnRequest inOldSlot = put("once");
    while (revision() < compared - 1) {
      KvClient.over(other).put("filler", "");
    }
    deliver(undone);
    deliver(inOldSlot);

    assertThat(kv.get("once").orElseThrow().version()).isOne();
  }

  @Test
  void aWriteMayStillBeAppliedIfTheLeaseOfItsLostSlotCannotBeRevoked() {
    put("in the backup");
    ConsensusModel.Backup backup = cluster.consensus().backup();
    for (int i = 0; i < 10; i++) {
      put("undone");
    }
    cluster.restore(backup);

    var put = kv.async().put("key", "");
    cluster.runUntil(
        "the lease is to be revoked",
        () -> sent.messages().stream().anyMatch(LeaseRevokeRequest.class::isInstance));
    process.links().forEach(NetworkLink::block);

    assertThatThrownBy(() -> cluster.await(put))
        .cause()
        .isInstanceOfSatisfying(
            OutcomeUnknownException.class,
            unknown -> assertThat(unknown.mayStillBeApplied()).isTrue());
  }
}
