package dev.rondo.etcd.integration.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.ResultLostException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.ConditionalPutResult;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.PutOptions;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.write.Guards;
import dev.rondo.etcd.kv.write.WriteSender;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that a retried write returns what its lost response had. */
class LostResultsTest extends OneMember {
  private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f");

  @Test
  void recoveredResultsOfRandomTransactionsEqualTheLostResponses() {
    Random random = new Random(1);
    WriteSender sender = new WriteSender(Calls.over(etcd.connection()), Guards.NONE);
    int rounds = Lengths.of(80, 2000);
    int recovered = 0;
    for (int round = 0; round < rounds; round++) {
      TxnRequest txn = randomTxn(random);
      var write = attempts.applied(() -> sender.send("txn", txn, response -> response));
      plain.put(KEYS.get(random.nextInt(KEYS.size())), "later " + round);
      TxnResponse lost = write.attempt().response;
      try {
        assertThat(write.retry())
            .as("%s", txn)
            .isEqualTo(lost.toBuilder().removeResponses(txn.getSuccessCount()).build());
        recovered++;
      } catch (ResultLostException e) {
        assertThat(e).hasMessageContaining("between two writes");
      }
    }
    assertThat(recovered).isGreaterThan(rounds * 2 / 3);
  }

  /** Puts keys before a border and deletes ranges after it, as etcd allows. */
  private static TxnRequest randomTxn(Random random) {
    int border = random.nextInt(KEYS.size());
    List<RequestOp> ops = new ArrayList<>();
    for (int index = 0; index < KEYS.size(); index++) {
      ByteString key = ByteString.copyFromUtf8(KEYS.get(index));
      ByteString end =
          ByteString.copyFromUtf8(
              random.nextBoolean() ? "" : KEYS.get(random.nextInt(index, KEYS.size())) + "!");
      if (random.nextInt(3) == 0) {
        ops.add(
            RequestOp.newBuilder()
                .setRequestRange(
                    RangeRequest.newBuilder()
                        .setKey(key)
                        .setRangeEnd(end)
                        .setLimit(random.nextInt(3))
                        .setKeysOnly(random.nextBoolean()))
                .build());
      }
      if (random.nextBoolean()) {
        RequestOp.Builder op = RequestOp.newBuilder();
        if (index < border) {
          op.getRequestPutBuilder().setKey(key).setValue(end).setPrevKv(random.nextBoolean());
        } else {
          op.getRequestDeleteRangeBuilder()
              .setKey(key)
              .setRangeEnd(end)
              .setPrevKv(random.nextBoolean());
        }
        ops.add(op.build());
      }
    }
    Collections.shuffle(ops, random);
    return TxnRequest.newBuilder().addAllSuccess(ops).build();
  }

  @Test
  void aFailedPutIfAbsentRecoversTheValueThatExistedAtTheTime() {
    plain.put("tenant/key", "then");
    var put = attempts.applied(() -> once.namespace("tenant/").async().putIfAbsent("key", "mine"));
    plain.delete("tenant/key");

    ConditionalPutResult result = put.retry();

    assertThat(result.succeeded()).isFalse();
    assertThat(result.existing().orElseThrow().key().utf8()).isEqualTo("key");
    assertThat(result.existing().orElseThrow().value().utf8()).isEqualTo("then");
  }

  @Test
  void afterACompactionTheRevisionIsStillKnown() {
    var put = attempts.applied(() -> once.async().put("key", "1", PutOptions::prevKv));
    Revision applied = plain.get("key").orElseThrow().modRevision();
    plain.compact(applied);

    var lost = catchThrowableOfType(ResultLostException.class, put::retry);

    assertThat(lost).hasMessageContaining("compacted");
    assertThat(lost.revision()).isEqualTo(applied);
    assertThat(lost.succeeded()).isTrue();
    assertThat(lost.mayStillBeApplied()).isFalse();
  }

  @Test
  void aFailedCompareAndSetReportsItsFailureEvenIfItsResultIsLost() {
    var swap = attempts.applied(() -> once.async().compareAndSet("key", "old", "new"));
    plain.compact(plain.put("other", "").header().revision());

    var lost = catchThrowableOfType(ResultLostException.class, swap::retry);

    assertThat(lost.succeeded()).isFalse();
    assertThat(lost)
        .hasMessageStartingWith("compareAndSet: its comparison failed")
        .hasMessageNotContaining("was applied");
  }

  @Test
  void aNestedTransactionIsAppliedOnceButMayLoseItsResult() {
    Txn txn = Txn.when(Compare.exists("missing")).orElse(Op.txn(Txn.of(Op.put("key", ""))));
    assertThat(once.txn(txn).txn(0).results()).hasSize(1);

    var lost =
        catchThrowableOfType(
            ResultLostException.class, attempts.applied(() -> once.async().txn(txn))::retry);

    assertThat(lost.succeeded()).isFalse();
    assertThat(version("key")).isEqualTo(2);
  }
}
