package dev.rondo.etcd.integration.once;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Leadership;
import dev.rondo.etcd.integration.LostResponses;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests that a write under a lock that got no response cannot overwrite a later write. */
class LateWriteUnderLockTest extends OneMember {
  private final AtomicBoolean losesResponses = new AtomicBoolean();
  private final RequestCounter txns =
      RequestCounter.ofMessages(
          sent -> sent instanceof TxnRequest txn && txn.getCompareCount() > 0);

  private Etcd connectWithDefaults() {
    var losing = new LostResponses(method -> method.equals("Txn") && losesResponses.get());
    return Etcd.builder()
        .endpoints(member.cluster().endpoints())
        .grpc(GrpcTuning.builder().interceptor(losing).interceptor(txns).build())
        .build();
  }

  /** Makes a write fail with an unknown outcome, and returns its request. */
  private TxnRequest unanswered(Runnable write) {
    txns.reset();
    losesResponses.set(true);
    assertThatThrownBy(write::run).hasMessageContaining("may have been applied");
    losesResponses.set(false);
    return (TxnRequest) txns.messages().get(0);
  }

  @Test
  void aLateWriteIsRejectedAfterTheNextWriteOfAnyKind() {
    List<Consumer<KvClient>> nextWrites =
        List.of(
            kv -> kv.put("key", "second"),
            kv -> kv.namespace("k/").with(call -> call.exactlyOnce(true)).put("other", ""),
            kv -> kv.putAll(Map.of("key", "second", "other", "")),
            kv ->
                kv.transact(
                    tx -> {
                      tx.put("key", "second");
                      return null;
                    }));
    try (Etcd client = connectWithDefaults();
        HeldLock held = client.coordination().lock("lock").acquire(PATIENCE)) {
      for (Consumer<KvClient> next : nextWrites) {
        TxnRequest late = unanswered(() -> held.kv().put("key", "first"));
        next.accept(held.kv());
        long version = version("key");

        sendLate(late);

        assertThat(version("key")).isEqualTo(version);
        assertThat(held.confirm()).isTrue();
      }
    }
  }

  @Test
  void aWriteCostsOneRequestUnlessTheLastOneWentUnanswered() {
    try (Etcd client = connectWithDefaults();
        Leadership leader = client.coordination().election("election").campaign("me", PATIENCE)) {
      var unused = unanswered(() -> leader.kv().put("key", "first"));
      txns.reset();

      leader.kv().put("key", "second");
      assertThat(txns.count()).isEqualTo(2);
      assertThat(client.coordination().election("election").leader().orElseThrow().value())
          .isEqualTo(Bytes.utf8("me"));
      leader.proclaim("still me");
      leader.kv().put("key", "third");

      assertThat(txns.count()).isEqualTo(4);
    }
  }

  @Test
  void aWriteSucceedsAlthoughTheLockKeyWasRewrittenWithoutAResponse() {
    try (Etcd client = connectWithDefaults();
        Leadership leader = client.coordination().election("election").campaign("me", PATIENCE)) {
      var unused = unanswered(() -> leader.proclaim("still me"));

      leader.kv().put("key", "");

      assertThat(version("key")).isOne();
      assertThat(leader.isHeld()).isTrue();
    }
  }
}
