package dev.rondo.etcd.kv.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.network.NetworkLink;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.wire.TxnRequest;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the requests that exactly-once writes need after a pause or a lost response. */
class SlotReuseTest {
  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);
  private final RequestCounter sent = RequestCounter.ofMessages(TxnRequest.class::isInstance);
  private final SimulatedProcess process = cluster.newProcess();
  private final KvClient kv =
      KvClient.over(
          cluster.connect(
              process,
              Connection.builder()
                  .exactlyOnce()
                  .grpc(GrpcTuning.builder().interceptor(sent).build())));

  @BeforeEach
  void createASlot() {
    kv.put("key", "");
  }

  private void sendAndLoseTheResponse(Txn txn) {
    long before = cluster.history().current().revision();
    var result = kv.async().txn(txn);
    cluster.runUntil("it is committed", () -> cluster.history().current().revision() > before);
    process.links().forEach(NetworkLink::cut);
    cluster.await(result);
  }

  private void assertThatAPutTakesOneRequest() {
    sent.reset();
    kv.put("key", "");
    assertThat(sent.count()).isOne();
  }

  @Test
  void anIdleClientKeepsItsSlot() {
    cluster.advance(SlotLease.TTL.plus(Duration.ofMinutes(1)));

    assertThatAPutTakesOneRequest();
  }

  @Test
  void aSlotIsReusedAfterALostResponse() {
    sendAndLoseTheResponse(Txn.of(Op.put("key", "")));

    assertThatAPutTakesOneRequest();
  }

  /** {@code etcd grpc-proxy} evicts the keys that a transaction compares from its cache. */
  @Test
  void theKeysOfTheExecutedBranchAreEvictedFromProxiesAfterALostResponse() {
    sendAndLoseTheResponse(
        Txn.when(Compare.missing("key")).then(Op.put("then", "")).orElse(Op.put("else", "")));

    var last = (TxnRequest) sent.messages().get(sent.count() - 1);
    assertThat(last.getCompareList())
        .extracting(compare -> compare.getKey().toStringUtf8())
        .containsExactly("else");
  }
}
