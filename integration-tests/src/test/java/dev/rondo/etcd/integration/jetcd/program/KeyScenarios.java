package dev.rondo.etcd.integration.jetcd.program;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Constants;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.DeleteResponse;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.PutResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.CompactOption;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.util.Collections;
import java.util.stream.Stream;

/** Reads, writes and transactions. */
final class KeyScenarios extends Scenarios {

  public void writes() {
    PutOption previous = PutOption.builder().withPrevKV().withAutoRetry().build();
    PutResponse first = await(kv.put(bytes("key"), bytes("1"), previous));
    PutResponse second = await(kv.put(bytes("key"), bytes("2"), previous));
    KeyValue stored = under("key").get(0);
    note("first", isWhole(first), first.hasPrevKv(), text(first.getPrevKv()));
    note("second", second.hasPrevKv(), text(second.getPrevKv()));
    note(
        "stored",
        stored.getVersion(),
        stored.getModRevision() - stored.getCreateRevision(),
        stored.getLease());
    put("key2", "");
    DeleteResponse deleted =
        await(
            kv.delete(bytes("k"), DeleteOption.builder().isPrefix(true).withPrevKV(true).build()));
    note("deleted", deleted.getDeleted(), texts(deleted.getPrevKvs()));
    note("deleted again", await(kv.delete(bytes("key"))).getDeleted());
  }

  public void ranges() {
    long first = put("x", "3");
    put("y", "1");
    put("z", "2");
    long last = put("x", "4");
    get("the whole namespace", all());
    get("no end", GetOption.builder().withRange(Constants.NULL_KEY));
    get("an end wins over a prefix", all().withRange(bytes("y")));
    get("limit", all().withLimit(2).withSerializable(true));
    get(
        "sorted",
        all().withSortField(GetOption.SortTarget.VALUE).withSortOrder(GetOption.SortOrder.DESCEND));
    get("keys", all().withKeysOnly(true));
    get("count", all().withCountOnly(true).withMinModRevision(last));
    get("past", all().withRevision(first));
    get("created", all().withMinCreateRevision(first + 1).withMaxCreateRevision(first + 1));
    get("changed", all().withMinModRevision(first + 2).withMaxModRevision(last - 1));
    get("negative numbers", all().withRevision(-1).withLimit(-1));
    note(
        "backwards",
        await(kv.get(bytes("z"), GetOption.builder().withRange(bytes("x")).build())).getKvs());
    GetResponse response = await(kv.get(ByteSequence.EMPTY, all().build()));
    Collections.reverse(response.getKvs());
    note("list changed by the program", texts(response.getKvs()));
  }

  private static GetOption.Builder all() {
    return GetOption.builder().isPrefix(true);
  }

  private void get(String what, GetOption.Builder option) {
    GetResponse found = await(kv.get(ByteSequence.EMPTY, option.build()));
    note(what, texts(found.getKvs()), found.getCount(), found.isMore());
  }

  public void transactions() {
    long revision = put("key", "m");
    for (Cmp.Op relation : Cmp.Op.values()) {
      note(
          relation.name(),
          Stream.of(
                  CmpTarget.value(bytes("m")),
                  CmpTarget.version(0),
                  CmpTarget.createRevision(revision + 1),
                  CmpTarget.modRevision(revision))
              .map(
                  target ->
                      await(kv.txn().If(new Cmp(bytes("key"), relation, target)).commit())
                          .isSucceeded())
              .toList());
    }
    Op get = Op.get(bytes("key"), GetOption.DEFAULT);
    TxnResponse response =
        await(
            kv.txn()
                .If(new Cmp(bytes("key"), Cmp.Op.EQUAL, CmpTarget.version(0)))
                .Then(get)
                .Else(get, Op.put(bytes("new"), bytes("1"), PutOption.DEFAULT))
                .Else(
                    Op.txn(null, new Op[] {get}, null),
                    Op.delete(bytes("key"), DeleteOption.DEFAULT))
                .commit());
    note(
        "else",
        texts(response.getGetResponses().get(0).getKvs()),
        response.getPutResponses().size(),
        response.getDeleteResponses().get(0).getDeleted());
    note("nested", texts(response.getTxnResponses().get(0).getGetResponses().get(0).getKvs()));
    note("empty", await(kv.txn().commit()).isSucceeded());
    note(
        "out of order",
        thrown(() -> kv.txn().Then(get).If()),
        thrown(() -> kv.txn().Else().Then()));
  }

  public void refusals() {
    long old = put("key", "1");
    await(kv.compact(put("key", "2"), CompactOption.builder().withCompactPhysical(true).build()));
    Op put = Op.put(bytes("key"), bytes("3"), PutOption.DEFAULT);
    note("compacted", failure(kv.get(bytes("key"), all().withRevision(old).build())));
    note("future", failure(kv.compact(old + 1000)));
    note(
        "no lease",
        failure(kv.put(bytes("key"), bytes(""), PutOption.builder().withLeaseId(MISSING).build())));
    note("twice", failure(kv.txn().Then(put, put).commit()));
    note("large", failure(kv.put(bytes("key"), ByteSequence.from(new byte[1_700_000]))));
    note(
        "too large for gRPC",
        failure(kv.put(bytes("key"), ByteSequence.from(new byte[3_000_000]))));
    note("null", thrown(() -> kv.put(null, bytes("")).join()));
    try (Client root = builder().build()) {
      note("empty key", thrown(() -> root.getKVClient().get(ByteSequence.EMPTY).join()));
    }
  }
}
